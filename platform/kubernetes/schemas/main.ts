import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { kubectl } from '../kubectl.ts';
import { kinds } from './kinds.ts';
import { schemasOf, type OpenApi } from './openapi.ts';

/** The script of `make schemas`. It needs a running cluster with the CRDs of Strimzi and the Prometheus operator. */
const folder = path.resolve(import.meta.dirname, '../../../charts/test/schemas');
const context = process.env.KUBE_CONTEXT || undefined;
const answer = await kubectl({ namespace: 'default', ...(context && { context }) }, ['get', '--raw', '/openapi/v2']);
const files = schemasOf(JSON.parse(answer) as OpenApi, kinds);
for (const name of readdirSync(folder)) if (name.endsWith('.json')) rmSync(path.join(folder, name));
for (const [name, schema] of files) writeFileSync(path.join(folder, name), `${JSON.stringify(schema)}\n`);
console.log(`charts/test/schemas: ${files.size} files`);
