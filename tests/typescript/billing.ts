// A billing job with a client that is generated from the carrier API's OpenAPI document. Arguments: the admin URL, and a program's token with a share of 2.
import assert from "node:assert/strict";
import createClient from "openapi-fetch";
import type { paths } from "./carrier.js";

const [baseUrl, token] = process.argv.slice(2);
const api = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });
const of = (id: string) => ({ params: { path: { id } } });
const GiB = 1024 ** 3;

for (const id of ["ts-1", "ts-2", "ts-3"]) {
  const { data, response } = await api.PUT("/admin/v1/accounts/{id}", { ...of(id), body: { plan: { name: "S", quota: GiB }, linkDays: 7 } });
  assert.equal(response.status, 201);
  assert.match(data!.link!.path, /^\/add\//);
}

const upgraded = await api.PUT("/admin/v1/accounts/{id}/plan", { ...of("ts-1"), body: { name: "L", quota: 50 * GiB } });
const free: number = upgraded.data!.plan.quota! - upgraded.data!.usedBytes;
assert.equal(free, 50 * GiB);

const status: "active" | "suspended" | "deleted" = (await api.PUT("/admin/v1/accounts/{id}/suspension", of("ts-2"))).data!.status;
assert.equal(status, "suspended");
assert.equal((await api.DELETE("/admin/v1/accounts/{id}/suspension", of("ts-2"))).data!.suspension, null);

assert.ok(Date.parse((await api.DELETE("/admin/v1/accounts/{id}", of("ts-1"))).data!.deletion!.goneAt) > Date.now());
assert.equal((await api.PUT("/admin/v1/accounts/{id}/successor", { ...of("ts-1"), body: {} })).data!.account.id, "ts-1.2");

assert.deepEqual((await api.GET("/admin/v1/share")).data, { accounts: 2, used: 2 });
assert.equal((await api.PUT("/admin/v1/accounts/{id}/suspension", of("ts-3"))).error!.reason, "shareExceeded");
