// A front end that knows only /api/v1/openapi.json. TypeScriptClientTests generates pim.ts from that document, compiles this file, and runs it.
// Usage: node journey.js GATEWAY USER PASSWORD
import assert from "node:assert/strict";
import { createHash, randomBytes, randomUUID } from "node:crypto";
import createClient from "openapi-fetch";
import type { components, paths } from "./pim.js";

type Schemas = components["schemas"];
type Change = Schemas["ChangeModel"];
type Problem = Schemas["ProblemDetails"];
type Result<T> = { data?: T; error?: Problem; response: Response };
type Address = paths["/api/v1/subscribers/{id}/content"]["get"]["parameters"]["query"];

const [baseUrl, id, password] = process.argv.slice(2);
const pim = createClient<paths>({ baseUrl, headers: { Authorization: `Basic ${btoa(`${id}:${password}`)}` } });
const api = "/api/v1/subscribers/{id}";
const path = { id };

function ok<T>({ data, error, response }: Result<T>): T {
  assert.ok(response.ok && data !== undefined, JSON.stringify(error));
  return data;
}

function refused({ error, response }: Result<unknown>, status: number, reason: Problem["reason"], index?: number): Problem {
  assert.deepEqual([response.status, error?.reason, error?.index ?? undefined], [status, reason, index], JSON.stringify(error));
  return error!;
}

const card = (uid: string, more = "") => `BEGIN:VCARD\r\nVERSION:3.0\r\nUID:${uid}\r\nFN:${uid}\r\n${more}END:VCARD\r\n`;
const change = (changes: Change[], requestId: string = randomUUID()) => pim.POST(`${api}/changes`, { params: { path }, body: { requestId, changes } });
const collections = async () => ok(await pim.GET(`${api}/collections`, { params: { path } }));
const read = (query: Address) => pim.GET(`${api}/content`, { params: { path, query }, parseAs: "text" });
const undo = (body: Schemas["UndoModel"]) => pim.POST(`${api}/undo`, { params: { path }, body });

// The generator types a binary body as a string, so the serializer supplies the real one.
const upload = (query: Address, type: string, content: () => BodyInit, requestId: string = randomUUID()) => pim.PUT(`${api}/content`, {
  params: { path, query: { ...query, requestId }, header: { "If-None-Match": "*" } },
  headers: { "Content-Type": type },
  body: "",
  bodySerializer: content,
  duplex: "half",
});

// Collections.
const book = { kind: "addressBook", collection: "work" } as const;
const folder = { kind: "photos", collection: "2026/Rome" } as const;
ok(await change([
  { op: "createCollection", ...book, displayName: "Work" },
  { op: "createCollection", kind: "calendar", collection: "sport", displayName: "Sport", color: "#FF0000", components: ["VEVENT"] },
  { op: "createCollection", kind: "photos", collection: "2026" },
  { op: "createCollection", kind: "photos", collection: "2026/trip" },
]));
ok(await change([
  { op: "updateCollection", kind: "calendar", collection: "sport", displayName: "Football", color: "#00AA00" },
  { op: "moveCollection", kind: "photos", collection: "2026/trip", toCollection: folder.collection },
]));
const sport = (await collections()).find(collection => collection.name === "sport");
assert.deepEqual([sport?.displayName, sport?.color, sport?.components], ["Football", "#00AA00", ["VEVENT"]]);
const start = ok(await pim.GET(`${api}/changes`, { params: { path, query: book } }));

// A contact with a portrait.
const ann = { ...book, name: "ann.vcf" };
const portrait = `PHOTO;ENCODING=b;TYPE=JPEG:${randomBytes(60_000).toString("base64")}\r\n`;
const once = randomUUID();
const stored = ok(await upload(ann, "text/vcard", () => card("ann", portrait), once));
assert.deepEqual(ok(await upload(ann, "text/vcard", () => card("ann", portrait), once)), stored);
assert.equal(ok(await read(ann)), card("ann", portrait));

// A photo of 30 MB, streamed in both directions.
const bytes = randomBytes(30_000_000);
const photo = { ...folder, name: "forum.jpg" };
assert.ok(ok(await upload(photo, "image/jpeg", () => new Blob([bytes]).stream())).created);
const download = ok(await pim.GET(`${api}/content`, { params: { path, query: photo }, parseAs: "stream" }))!.getReader();
const received = createHash("sha256");
for (let part = await download.read(); !part.done; part = await download.read()) received.update(part.value);
assert.equal(received.digest("hex"), createHash("sha256").update(bytes).digest("hex"));

// Move it, and read a range at its new address.
const moved = { kind: "photos", collection: "2026", name: "best.jpg" } as const;
ok(await change([{ op: "move", ...photo, toCollection: moved.collection, toName: moved.name }]));
refused(await read(photo), 404, "NotFound");
const range = await pim.GET(`${api}/content`, { params: { path, query: moved, header: { Range: "bytes=20000000-22999999" } }, parseAs: "arrayBuffer" });
assert.ok(Buffer.from(ok(range)).equals(bytes.subarray(20_000_000, 23_000_000)));

// A conflict, resolved with the ETag header of a fresh read.
const edit = (note: string, ifMatch: string | null): Change => ({ op: "put", ...ann, body: card("ann", `NOTE:${note}\r\n`), ifMatch });
const seen = (await read(ann)).response.headers.get("ETag");
ok(await change([edit("theirs", stored.eTag)]));
refused(await change([edit("mine", seen)]), 412, "PreconditionFailed", 0);
ok(await change([edit("mine", (await read(ann)).response.headers.get("ETag"))]));

// Typed errors.
const bob: Change = { op: "put", ...book, name: "bob.vcf", body: card("bob") };
assert.equal(refused(await change([bob, { ...bob, name: "twin.vcf", body: card("ann") }]), 403, "UidConflict", 1).existing, ann.name);
refused(await change([bob, { ...bob, name: "bad.vcf", body: "no card" }]), 422, "InvalidContent", 1);
refused(await change([edit("mine", "no tag")]), 400, "InvalidRequest", 0);
refused(await change([{ ...bob, collection: "none" }]), 409, "CollectionMissing", 0);
// @ts-expect-error The document lists the values of "reason".
void ("Misspelt" satisfies Problem["reason"]);
// @ts-expect-error The document lists the values of "access".
void ("write" satisfies Schemas["GiveModel"]["access"]);

// Sync.
ok(await change([bob]));
const news = ok(await pim.GET(`${api}/changes`, { params: { path, query: { ...book, since: start.next } } }));
assert.deepEqual(news.changes.map(item => item.name).sort(), ["ann.vcf", "bob.vcf"]);
ok(await change([{ op: "delete", ...ann }]));
const later = ok(await pim.GET(`${api}/changes`, { params: { path, query: { ...book, since: news.next } } }));
assert.deepEqual(later.changes.map(item => [item.name, item.deleted]), [["ann.vcf", true]]);
const emptied = ok(await change([{ op: "deleteCollection", kind: "photos", collection: "2026" }]));
refused(await read(moved), 404, "NotFound");

// History, page by page.
const events: Schemas["HistoryEventModel"][] = [];
for (let before: number | null | undefined; before !== null;) {
  const page: Schemas["HistoryModel"] = ok(await pim.GET(`${api}/history`, { params: { path, query: { limit: 2, before } } }));
  events.push(...page.events);
  before = page.before;
}
assert.ok(events.some(event => event.counts.some(count => count.itemKind === "photo" && count.change === "moved")));
const { span } = events.find(event => event.counts.some(count => count.itemKind === "contact" && count.change === "removed"))!;
const past = ok(await pim.GET(`${api}/history/changes`, { params: { path, query: { ...span, device: span.device ?? undefined } } }));
const deletion = past.changes.find(one => one.before?.name === ann.name && one.change === "removed")!;

// Undo the deletion of the contact, then that of the folder.
const request = { requestId: randomUUID(), spans: [span], only: [deletion.id] };
const undone = ok(await undo(request));
assert.deepEqual(ok(await undo(request)), undone);
assert.equal(ok(await read(ann)), card("ann", "NOTE:mine\r\n"));
refused(await read(moved), 404, "NotFound");
ok(await undo({ requestId: randomUUID(), spans: [{ first: emptied.sequence, last: emptied.sequence }] }));
const back = ok(await pim.GET(`${api}/items`, { params: { path, query: { kind: "photos", collection: "2026" } } }));
assert.deepEqual(back.items.map(item => [item.name, item.length]), [[moved.name, bytes.length]]);
console.log("The journey is complete.");
