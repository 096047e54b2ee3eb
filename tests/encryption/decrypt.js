// Decrypts the test vector of a specification page, using nothing but that page and Node's standard library.
// usage: node decrypt.js docs/internals/encryption.md
const crypto = require('node:crypto');
const fs = require('node:fs');

const page = fs.readFileSync(process.argv[2], 'utf8');
const field = name => page.match(new RegExp(`^${name}: +(.+(?:\\n +.+)*)`, 'm'))[1];
const bytes = name => Buffer.from(field(name).replace(/\s/g, ''), 'hex');
const hmac = (key, message) => crypto.createHmac('sha256', key).update(message).digest();

function open(key, id, name, envelope) {
  if (!envelope.subarray(0, 13).equals(Buffer.concat([Buffer.from('PIME\x01'), id]))) throw new Error(`The envelope of "${name}" names another key.`);
  const cipher = crypto.createDecipheriv('aes-256-gcm', hmac(key, envelope.subarray(17, 33)), envelope.subarray(33, 45));
  cipher.setAAD(Buffer.concat([envelope.subarray(0, 17), Buffer.from(name, 'ascii')]));
  cipher.setAuthTag(envelope.subarray(-16));
  return Buffer.concat([cipher.update(envelope.subarray(45, -16)), cipher.final()]);
}

const id = hmac(hmac('OrleansPim record key', field('integrity key')), 'id').subarray(0, 8);
const derived = hmac(hmac('OrleansPim data key', field('integrity key')), bytes('deployment'));
console.log(`with the integrity key: ${open(derived, id, field('name'), bytes('envelope'))}`);

const pair = hmac(bytes('first secret'), bytes('second secret'));
const unwrapped = open(pair, hmac(pair, 'id').subarray(0, 8), `key ${id.toString('hex')}`, bytes('wrap'));
console.log(`with two regions: ${open(unwrapped, id, field('name'), bytes('envelope'))}`);
