#!/usr/bin/env python3
"""Turns a vault of OrleansPim into plain files: vCards, iCalendar objects and pictures.

    python3 unpack.py VAULT FOLDER [SUBSCRIBER...]

Needs Python 3.8, the program openssl and nothing of OrleansPim. Writes FOLDER/<subscriber>/contacts/<address book>/*.vcf,
calendars/<calendar>/*.ics and photos/..., as they were when the vault was last written.
docs/reference/vault-format.md describes the format. Exit code 1: something is missing, and was named.
"""
import collections
import contextlib
import getpass
import hashlib
import hmac
import json
import os
import re
import subprocess
import sys

ROOTS = {1: "contacts", 2: "calendars", 3: "photos"}
# Files with other names belong to other programs, such as .DS_Store or a synchroniser's conflict copies.
OWN_NAME = re.compile(r"(first|([0-9A-Za-z]+-)*[0-9a-f]{64})(\.copy)?\.[a-z0-9]+(\.[0-9]+-[0-9a-f]+\.locked)?")
PACK_NAME = re.compile(r"[0-9]{8}T[0-9]{9}Z-[0-9a-f]{64}\.pack")
faults = []
secrets = collections.defaultdict(dict)
recovery_keys, seals, inventory, left_out = [], [], {}, {}


class Damaged(ValueError):
    """What a piece holds is not what the end of its pack says; it may be in a later pack again."""


def report(text):
    faults.append(text)
    print(text, file=sys.stderr)


def explain(fault):
    """The cause of a failure. A link without a target is not a missing file: its disk may be unmounted."""
    path = getattr(fault, "filename", None)
    while path and not os.path.exists(path):
        if os.path.islink(path) and isinstance(fault, FileNotFoundError):
            return f"{path} is a symbolic link to {os.readlink(path)}, which was not found"
        path = os.path.dirname(path)
    return str(fault)


def list_files(folder):
    """The names in a folder, without subfolders. Only a folder that does not exist is empty; any other failure is raised."""
    try:
        return sorted(name for name in os.listdir(folder) if not os.path.isdir(os.path.join(folder, name)))
    except FileNotFoundError as fault:
        if explain(fault) != str(fault):
            raise
        return []


def read_file(vault, name):
    """A file of keys or seals. If it cannot be read, the result is its copy, and the failure if that cannot be read either."""
    twin = name.replace(".copy.json", ".json") if ".copy.json" in name else name.replace(".json", ".copy.json")
    try:
        with open(os.path.join(vault, name), "rb") as file:
            return file.read()
    except OSError:
        with contextlib.suppress(OSError), open(os.path.join(vault, twin), "rb") as file:
            return file.read()
        raise


def message(data):
    """A protobuf message: its fields as {number: [value, ...]}."""
    found, at = collections.defaultdict(list), 0

    def number():
        nonlocal at
        value = shift = 0
        while True:
            byte = data[at]
            at, value, shift = at + 1, value | (byte & 127) << shift, shift + 7
            if byte < 128:
                return value

    while at < len(data):
        key = number()
        if key & 7 == 0:
            found[key >> 3].append(number())
            continue
        length = {1: 8, 5: 4}.get(key & 7) or number()
        found[key >> 3].append(data[at:at + length])
        at += length
    return found


def text(fields, number):
    return fields[number][-1].decode() if fields[number] else ""


def key(data):
    fields = message(data)
    return (fields[1] or [0])[-1], text(fields, 2)


def below(kept, top):
    """A collection, and for a folder of photos all folders below it."""
    return [one for one in kept if one == top or one[0] == top[0] == 3 and (one[1] + "/").startswith(top[1] and top[1] + "/")]


def apply(kept, mutation):
    """One change of what a subscriber has, {collection: {name: item}}; the names are those of subscriber.proto."""
    kind = next(iter(mutation))
    change = message(mutation[kind][0])
    if kind == 4:  # CollectionCreated
        kept[key(message(change[1][0])[1][0])] = {}
    elif kind == 5:  # CollectionDeleted
        for one in below(kept, key(change[1][0])):
            del kept[one]
    elif kind == 7:  # ItemPut
        item = message(change[2][0])
        kept[key(change[1][0])][text(item, 1)] = item
    elif kind == 8:  # ItemDeleted
        del kept[key(change[1][0])][text(change, 2)]
    elif kind == 9:  # ItemMoved
        source = kept[key(change[1][0])]
        item = source[text(change, 2)]
        if not change[5]:
            del source[text(change, 2)]
        kept[key(change[3][0])][text(change, 4)] = item
    elif kind == 12:  # CollectionTransferred
        top, target = key(change[1][0]), key(change[2][0])
        moved = {one: dict(kept[one]) for one in (below(kept, top) if not change[4] else [top])}
        for one, items in moved.items():
            if not change[3]:
                del kept[one]
            kept[target[0], target[1] + one[1][len(top[1]):]] = {} if change[4] else items
    elif kind not in (1, 2, 3, 6, 10, 11, 13, 210, 230, 231, 240):  # devices, properties, invitations, unfinished uploads and notices are in no file
        raise ValueError(f"a newer release wrote a change of kind {kind}: use its unpack.py")


def decrypt(secret, data):
    """What openssl encrypted, or the vault as openssl does; something else if the secret is another one."""
    try:
        return subprocess.run(
            ["openssl", "enc", "-d", "-aes-256-cbc", "-pbkdf2", "-iter", "1", "-md", "sha256", "-pass", "env:VAULT_SECRET"],
            input=data, env={**os.environ, "VAULT_SECRET": secret}, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL).stdout
    except FileNotFoundError:
        sys.exit("This vault is encrypted: install the program openssl.")


def read_recovery_key(names):
    """What an operator has noted down, as it was printed."""
    wanted = " or ".join(sorted({name.split("-")[-1][:8] for name in names}))
    try:
        typed = os.environ.get("RECOVERY_KEY") or getpass.getpass(f"Recovery key {wanted}: ")
    except EOFError:
        sys.exit(f"This vault is locked with the recovery key {wanted}: type it, or set RECOVERY_KEY.")
    digits = "".join(typed.upper().replace("-", "").split()).replace("O", "0").replace("I", "1").replace("L", "1")
    return "-".join(digits[at:at + 5] for at in range(0, len(digits), 5))


def read_folder(vault, folder):
    """The files of a folder whose names have the hash of what they hold, as (name, content, whether the recovery key opened it)."""
    names = list(filter(OWN_NAME.fullmatch, list_files(os.path.join(vault, folder))))
    locked = [name for name in names if name.endswith(".locked")]
    if locked and not recovery_keys:
        recovery_keys.append(read_recovery_key(locked))
    for name in names:
        data = read_file(vault, f"{folder}/{name}")
        if name in locked:
            data = decrypt(recovery_keys[0], data)
        if hashlib.sha256(data).hexdigest() in name:
            yield f"{folder}/{name.rsplit('.', 2)[0] if name in locked else name}", data, name in locked
        elif not name.startswith("first."):
            doubt = "the recovery key is wrong, or " if name in locked else ""
            print(f"{folder}/{name} cannot be read: {doubt}it is damaged; others may say the same", file=sys.stderr)


def read_keys(vault):
    """The secrets of each subscriber, by the ids that pieces call them by; all sheets count. Returns whether the recovery key locks any."""
    is_locked = False
    for name, data, opened in read_folder(vault, "keys"):
        try:
            for subscriber, keys in json.loads(data)["keys"].items():
                secrets[subscriber].update({hashlib.sha256(secret.encode()).hexdigest()[:16]: secret for secret in keys})
            is_locked |= opened
        except (ValueError, LookupError, AttributeError, TypeError):
            print(f"{name} is no key sheet", file=sys.stderr)
    return is_locked


def read_seals(vault, is_locked):
    """What the vault's own process seals with, and the inventory of what was there before. Where there is none, everything counts."""
    sheets = list(read_folder(vault, "seals"))
    chosen = [json.loads(data) for _, data, opened in sheets if opened]
    for name in ("first.json", "first.copy.json"):
        path = os.path.join(vault, "seals", name)
        if not any("secret" in sheet for sheet in chosen) and not is_locked and os.path.lexists(path):
            data = read_file(vault, f"seals/{name}")
            try:
                if is_sealed(f"seals/{name}", data, [json.loads(data)["secret"]]):
                    chosen = [json.loads(data)]
            except (ValueError, LookupError, AttributeError, TypeError):
                print(f"seals/{name} is damaged", file=sys.stderr)
    seals.extend(sheet["secret"] for sheet in chosen if "secret" in sheet)
    chosen += [json.loads(data) for name, data, opened in sheets if not opened and is_sealed(name, data, seals)]
    began = max((sheet["writtenAt"] for sheet in chosen if "secret" in sheet), default="")
    for sheet in chosen:
        if sheet["format"] > 1:
            sys.exit("A newer release has sealed this vault: use its unpack.py.")
        later = sheet.get("next")
        if later and sheet["writtenAt"] > began and any(name.endswith(f"-{later}.locked") for name in os.listdir(os.path.join(vault, "seals"))):
            sys.exit(f"Nothing was unpacked: the recovery key that was given opens only what is old. Another one has taken its place: {later}.")
        inventory.update(sheet["files"])


def is_sealed(name, data, keys):
    """Whether one of the keys has sealed a JSON object: its last member says so."""
    text, _, seal = data.rpartition(b',"seal":"')
    place = name[:max(name.rfind("-"), name.rfind("/"))].encode()
    return any(hmac.compare_digest(hmac.new(key.encode(), place + b"\n" + text, "sha256").hexdigest().encode() + b'"}', seal) for key in keys)


def read(piece):
    try:
        with open(piece["pack"], "rb") as pack:
            pack.seek(piece["offset"])
            data = pack.read(piece["length"])
    except OSError as fault:
        raise Damaged(f"{os.path.basename(piece['pack'])} cannot be read ({explain(fault)})") from fault
    if "key" in piece:
        if piece["key"] not in secrets[piece["subscriber"]]:
            raise Damaged(f"the key of {os.path.basename(piece['pack'])} is in no whole key sheet")
        data = decrypt(secrets[piece["subscriber"]][piece["key"]], data)
    if hashlib.sha256(data).hexdigest() != piece["sha256"]:
        raise Damaged(f"{os.path.basename(piece['pack'])} is damaged")
    return data


def replay(subscriber, pieces):
    """Follows the chain of hashes from the first change, in whatever order the packs have it."""
    kept, at, last, lost, damaged = {}, 0, hashlib.sha256(subscriber.encode()).hexdigest(), [], []
    newest, waiting = max(piece["last"] for piece in pieces), list(pieces)
    while waiting:
        # What follows; else a whole state, with which a history may begin or go on; else what is left behind a gap.
        piece = next((one for one in waiting if one.get("previousHash") == last and one["first"] == at + 1), None) \
            or min(waiting, key=lambda one: (one["kind"] != "state", one["last"]))
        waiting.remove(piece)
        try:
            if piece["last"] <= at:
                continue
            if piece["kind"] == "state":
                kept, at, last, lost = restate(read(piece)), piece["last"], piece["lastHash"], []
                continue
            for data in message(read(piece))[1]:
                entry = message(data)
                number, previous = entry[1][0], entry[6][0].hex()
                if number <= at:
                    continue
                if number == at + 1 and previous != last:
                    raise ValueError(f"change {number} contradicts those before it, and is left out")
                if number > at + 1:
                    lost.append((at + 1, number - 1))
                at, last = number, hashlib.sha256(data).hexdigest()
                try:
                    for mutation in message(b"".join(entry[7]))[1]:
                        apply(kept, message(mutation))
                except LookupError:
                    if not lost:
                        raise
                    lost.append((at, at))  # it changes what only lost changes had made
        except Damaged as fault:
            damaged.append(str(fault))
        except (ValueError, LookupError) as fault:
            report(f"{subscriber}: {fault!r}")
    if at < newest:
        lost.append((at + 1, newest))
    for first, final in lost:
        report(f"{subscriber}: changes {first} to {final} are lost. {', '.join(damaged)}")
    return kept


def restate(data):
    """What a subscriber has, from the records of a whole state; items follow their collection."""
    kept, items = {}, None
    for record in map(message, message(data)[1]):
        if record[3]:
            items = kept[key(message(record[3][0])[1][0])] = {}
        elif record[4]:
            item = message(record[4][0])
            items[text(item, 1)] = item
    return kept


def escape(name):
    """A name that every system takes, and that leads nowhere else."""
    dots = not name.strip(".")
    name = "".join(f"%{ord(c):02X}" if c < " " or c in '%\\/:*?"<>|\x7f' or dots else c for c in name)
    if len(name.encode()) > 255:
        name = name[:40] + "~" + hashlib.sha256(name.encode()).hexdigest()[:16] + os.path.splitext(name)[1][:10]
    return name


def read_content(copies):
    """The newest intact copy of a part of a photo or long body."""
    for piece in reversed(copies[1:]):
        with contextlib.suppress(Damaged, OSError):
            return read(piece)
    return read(copies[0])


def write(path, item, content):
    parts = message(item[12][0])[2] if item[12] else []
    if any(part.hex() not in content for part in parts):
        raise ValueError("a part of it is in no whole pack")
    os.makedirs(os.path.dirname(path), exist_ok=True)
    file = open(path, "xb")
    try:
        with file:
            for part in parts:
                file.write(read_content(content[part.hex()]))
            if not parts:
                file.write(b"".join(item[11]))
    except (Damaged, OSError):
        os.remove(path)  # a truncated file would look like the item
        raise


def is_copy(path, footer, twins):
    """Whether somebody has put the end of another pack behind something else. Its seal covers the end, and the time in the name: the true pack has the same."""
    length = max([len("PIMVAULT1\n")] + [piece["offset"] + piece["length"] for piece in footer["pieces"]])

    def is_true(pack):
        with open(pack, "rb") as file:
            return hashlib.sha256(file.read(length)).hexdigest() == footer["body"]

    return len(twins) > 1 and "body" in footer and not is_true(path) and any(map(is_true, twins))


def has_its_hash(path):
    with open(path, "rb") as file:
        return path.endswith(f"-{hashlib.sha256(file.read()).hexdigest()}.pack")


def pieces_of(folder):
    """All that the ends of the packs name, oldest first. The other folders with subscribers' data (runs, bases) are caches of the packs."""
    files = list_files(folder)
    names = list(filter(PACK_NAME.fullmatch, files))
    by_time, previous, replaced, unreadable = collections.defaultdict(list), set(), set(), {}
    for name in names:
        by_time[name.split("-")[0]].append(os.path.join(folder, name))
    for name in names:
        path = os.path.join(folder, name)
        try:
            with open(path, "rb") as pack:
                end = pack.seek(-8, os.SEEK_END)
                length = int.from_bytes(pack.read(), "big")
                pack.seek(end - length)
                data = pack.read(length)
            footer = json.loads(data)
            checked = data.replace(footer["check"].encode(), b"0" * 64, 1)
            if hashlib.sha256(checked).hexdigest() != footer["check"]:
                raise ValueError("its end is damaged")
            listed = inventory.get(f"packs/{name}")
            counts = listed == footer["check"] or is_sealed(f"packs/{name}", checked, seals) or (listed == "" and has_its_hash(path))
            if seals and (not counts or is_copy(path, footer, by_time[name.split("-")[0]])):
                print(f"{name} was left out: the vault's own process has not sealed it, so somebody else has added it", file=sys.stderr)
                left_out.update({(name, piece["subscriber"]): int(piece["last"]) for piece in footer["pieces"] if piece["kind"] in ("entries", "state")})
                continue
            if footer["format"] > 2:
                sys.exit(f"A newer release wrote {name}: use its unpack.py.")
            previous.update(filter(None, [footer["previous"]]))
            replaced.update(footer.get("replaces") or [])
            yield from ({**piece, "pack": path} for piece in footer["pieces"])
        except (OSError, ValueError, LookupError, OverflowError, TypeError, AttributeError) as fault:
            unreadable[name] = explain(fault)
    # A pruning has rewritten what is still needed of the packs that it replaces.
    for name, fault in unreadable.items():
        if name not in replaced:
            report(f"{name} cannot be read ({fault}): the subscribers in it lack data")
    for name in sorted(previous - replaced - set(names), key=str):
        report(f"{name} is missing: the subscribers in it lack data")
    # No later pack names the newest one, so only a renamed copy shows that it is missing.
    for name in files:
        stem = re.match(r"[0-9]{8}T[0-9]{9}Z-[0-9a-f]{64}", name)
        if stem and f"{stem[0]}.pack" > names[-1] and not name.endswith(".new"):
            report(f"{stem[0]}.pack is missing. {name} may be a renamed copy of it, and is used only under the pack's name")


def report_forks(subscriber, forks, history):
    """Names the changes that contradict a subscriber's history, and that no operator has accepted. A fork that is only an earlier state has none."""
    known = {piece.get("previousHash") for piece in forks + history} | {piece["lastHash"] for piece in history}
    for end in {piece["lastHash"]: piece for piece in forks if piece["lastHash"] not in known}.values():
        entries = []
        for piece in history:
            if piece["kind"] == "entries" and piece["first"] <= end["last"] <= piece["last"]:
                with contextlib.suppress(Damaged):
                    entries += message(read(piece))[1]
        if all(hashlib.sha256(entry).hexdigest() != end["lastHash"] for entry in entries):
            report(f"{escape(subscriber)}: a fork with changes up to {end.get('lastTime')} was left out, because it contradicts the earlier backups. "
                   f"It is in {os.path.basename(end['pack'])}; after a full restore, run: pim vault restore {escape(subscriber)} --from-fork")


def main(vault, folder, *wanted):
    if not any(map(PACK_NAME.fullmatch, list_files(os.path.join(vault, "packs")))):
        sys.exit(f"{vault} has no packs." if os.path.isdir(os.path.join(vault, "packs")) else f"{vault} is no vault: it has no folder packs.")
    forks = collections.defaultdict(list)
    histories, contents, newest = collections.defaultdict(list), collections.defaultdict(dict), collections.Counter()
    read_seals(vault, read_keys(vault))
    for piece in pieces_of(os.path.join(vault, "packs")):
        if piece["kind"] == "ended" and piece["last"] < newest[piece["subscriber"]]:
            continue  # another backup has stored later changes, so the account is in use
        if piece["kind"] in ("accepted", "ended"):
            newest[piece["subscriber"]] = piece["last"]
        elif piece["kind"] in ("entries", "state"):
            newest[piece["subscriber"]] = max(newest[piece["subscriber"]], piece["last"])
        if piece["kind"] == "content":
            contents[piece["subscriber"]].setdefault(piece["sha256"], []).append(piece)
        elif piece["kind"] == "accepted":  # an operator's word: a state that counts whatever was there before
            histories[piece["subscriber"]] = [{**piece, "kind": "state"}]
            forks.pop(piece["subscriber"], None)
        elif piece["kind"] == "ended":  # the account was deleted for good
            histories.pop(piece["subscriber"], None)
            contents.pop(piece["subscriber"], None)
            forks.pop(piece["subscriber"], None)
        elif piece["kind"] == "fork":
            forks[piece["subscriber"]].append(piece)
        else:
            histories[piece["subscriber"]].append(piece)
    for (name, subscriber), last in left_out.items():
        if last > newest[subscriber] and (not wanted or subscriber in wanted):
            report(f"{escape(subscriber)}: {name} has newer changes, and was left out. A former release may have written it")
    for subscriber in wanted or sorted(histories.keys() | forks.keys()):
        report_forks(subscriber, forks.get(subscriber, []), histories.get(subscriber, []))
        if subscriber not in histories:
            report(f"{subscriber}: not in this vault")
            continue
        files = 0
        for (kind, collection), items in replay(subscriber, histories[subscriber]).items():
            if (ROOTS[kind], collection) == ("photos", ".orleanspim-imports"):  # The service's record of imports.
                continue
            place = [folder, escape(subscriber), ROOTS[kind], *map(escape, filter(None, collection.split("/")))]
            for name, item in items.items():
                try:
                    write(os.path.join(*place, escape(name)), item, contents[subscriber])
                    files += 1
                except (OSError, ValueError) as fault:
                    report(f"{subscriber}: {collection}/{name}: {fault}")
        print(f"{subscriber}: {files} files")
    return 1 if faults else 0


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    try:
        sys.exit(main(*sys.argv[1:]))
    except OSError as error:
        sys.exit(f"Stopped before the end: {explain(error)}")
