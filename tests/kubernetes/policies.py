"""policies.py API_URL: enforces the NetworkPolicies for IPv4 in place of a network plugin, by translating them into nftables rules twice a second.

Traffic from the node itself (probes, Prometheus and the test's requests) is always allowed.
"""
import json
import subprocess
import sys
import time
import urllib.request


def fetch(path):
    with urllib.request.urlopen(sys.argv[1] + path) as response:
        return json.load(response)["items"]


def selects(selector, item):
    labels = item["metadata"].get("labels", {})
    terms = selector.get("matchExpressions", [])
    assert all(term["operator"] == "In" for term in terms)
    return selector.get("matchLabels", {}).items() <= labels.items() and all(labels.get(term["key"]) in term["values"] for term in terms)


def pod_addresses(peer, home):
    names = [item["metadata"]["name"] for item in namespaces if selects(peer["namespaceSelector"], item)] if "namespaceSelector" in peer else [home]
    return [pod["status"]["podIP"] for pod in pods if pod["metadata"]["namespace"] in names and selects(peer.get("podSelector", {}), pod)]


def peer_matches(peer, home, field):
    if block := peer.get("ipBlock"):
        return [] if ":" in block["cidr"] else [f"ip {field} {block['cidr']} " + " ".join(f"ip {field} != {cidr}" for cidr in block.get("except", []))]
    return [f"ip {field} {address}" for address in pod_addresses(peer, home)]


def rules(direction, own, other, peers):
    allowed, isolated = [], set()
    for policy in policies:
        spec, home = policy["spec"], policy["metadata"]["namespace"]
        for pod in pod_addresses({"podSelector": spec["podSelector"]}, home) if direction in spec["policyTypes"] else []:
            isolated.add(pod)
            for rule in spec.get(direction.lower(), []):
                matches = [match for peer in rule[peers] for match in peer_matches(peer, home, other)] if peers in rule else [""]
                ports = [f"{port['protocol'].lower()} dport {port['port']}" for port in rule.get("ports", [])] or [""]
                allowed += [f"ip {own} {pod} {match} {port} accept" for match in matches for port in ports]
    return "\n".join(["ct state established,related accept", *allowed, *(f"ip {own} {pod} drop" for pod in sorted(isolated))])


applied = None
while True:
    namespaces, policies = fetch("/api/v1/namespaces"), fetch("/apis/networking.k8s.io/v1/networkpolicies")
    pods = [pod for pod in fetch("/api/v1/pods") if pod["status"].get("podIP") and pod["status"]["phase"] in ("Pending", "Running")]
    egress, ingress = rules("Egress", "saddr", "daddr", "to"), rules("Ingress", "daddr", "saddr", "from")
    chains = "".join(f"chain {name} {{ type filter hook {hook} priority 10;\n{body}\n}}\n"
                     for name, hook, body in [("to_pods", "forward", egress), ("to_node", "input", egress), ("from_pods", "forward", ingress)])
    if chains != applied:
        subprocess.run(["nft", "-f", "-"], text=True, check=True, input=f"add table ip policies\ndelete table ip policies\ntable ip policies {{\n{chains}}}")
        applied = chains
    time.sleep(0.5)
