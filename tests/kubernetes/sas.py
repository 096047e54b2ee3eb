"""sas.py ACCOUNT KEY [CONTAINER PERMISSIONS]: prints a SAS token for a container, or one that may create and delete the account's containers."""
import base64
import datetime
import hmac
import sys
import urllib.parse

account, key, *scope = sys.argv[1:]
version = "2020-12-06"
expiry = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=90)).strftime("%Y-%m-%dT%H:%M:%SZ")
if scope:
    container, permissions = scope
    query = {"sv": version, "sr": "c", "sp": permissions, "se": expiry}
    signed = [permissions, "", expiry, f"/blob/{account}/{container}", "", "", "", version, "c"] + [""] * 7
else:
    query = {"sv": version, "ss": "b", "srt": "sco", "sp": "rwdlc", "se": expiry}
    signed = [account, "rwdlc", "b", "sco", "", expiry, "", "", version, "", ""]
query["sig"] = base64.b64encode(hmac.digest(base64.b64decode(key), "\n".join(signed).encode(), "sha256")).decode()
print(urllib.parse.urlencode(query), end="")
