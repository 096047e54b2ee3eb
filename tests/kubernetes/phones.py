"""phones.py write|verify GATEWAY PASSWORDS.csv ACKNOWLEDGED.txt

write: each subscriber's phone PUTs a contact every second, on a new connection and without retries, until the file "stop" exists. Then it verifies.
verify: lists each address book, and fails if a contact that was ever acknowledged is missing.
"""
import base64
import collections
import concurrent.futures
import csv
import http.client
import os
import sys
import time
import uuid

mode, gateway, passwords, acknowledged = sys.argv[1:]
with open(passwords) as file:
    accounts = [row[:2] for row in csv.reader(file) if row and row[0] != "id"]


def request(account, method, name="", body=None, **headers):
    connection = http.client.HTTPConnection(gateway, timeout=60)
    credential = base64.b64encode(":".join(account).encode()).decode()
    try:
        connection.request(method, f"/dav/addressbooks/{account[0]}/contacts/{name}", body, {"Authorization": f"Basic {credential}", **headers})
        response = connection.getresponse()
        return response.status, response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        return type(error).__name__, ""
    finally:
        connection.close()


def write(account):
    results = []
    while not os.path.exists("stop"):
        uid, began = uuid.uuid4().hex, time.monotonic()
        card = f"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Test {uid}\r\nN:{uid};Test;;;\r\nEND:VCARD\r\n"
        status, text = request(account, "PUT", f"{uid}.vcf", card, **{"Content-Type": "text/vcard"})
        results.append((status, time.monotonic() - began, f"{account[0]} {uid}\n"))
        if status != 201:
            print(time.strftime("%T"), account[0], status, text[:200], flush=True)
        time.sleep(1)
    return results


def listing(account):
    for _ in range(60):
        status, text = request(account, "PROPFIND", Depth="1")
        if status == 207:
            return text
        time.sleep(2)
    sys.exit(f"The address book of {account[0]} cannot be listed: {status}")


with concurrent.futures.ThreadPoolExecutor(len(accounts)) as pool:
    statuses = {201}
    if mode == "write":
        writes = [result for results in pool.map(write, accounts) for result in results]
        statuses = collections.Counter(status for status, _, _ in writes)
        durations = sorted(duration for _, duration, _ in writes)
        with open(acknowledged, "a") as file:
            file.writelines(line for status, _, line in writes if status == 201)
        print(f"> {len(writes)} PUTs: {dict(statuses)}; median {durations[len(durations) // 2]:.2f} s, longest {durations[-1]:.1f} s")
    listings = dict(zip((account[0] for account in accounts), pool.map(listing, accounts)))

with open(acknowledged) as file:
    contacts = [line.split() for line in file]
missing = [uid for subscriber, uid in contacts if uid not in listings[subscriber]]
print(f"> {len(contacts)} contacts acknowledged so far, {len(missing)} missing")
sys.exit(bool(missing) or not contacts or set(statuses) != {201})
