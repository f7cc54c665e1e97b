import { closeSync, existsSync, openSync, readdirSync, readSync } from 'node:fs';
import path from 'node:path';
import { constants, gunzipSync } from 'node:zlib';

const HEAD_BYTES = 65_536;
const OURS = ['node_modules', '.toolkit'];

/** What the commands of the manual write, each known by its beginning. A user may give these files any name. */
const FILES: [what: string, head: RegExp][] = [
  ['personal keys', /^\{"format":"tradewind-personal-keys\//],
  ["a tenant's export", /^\{"kind":"export","format":/],
  ['a dump of a database', /^PGDMP|^--\n-- PostgreSQL database dump[^]*^CREATE DATABASE /m],
  ["a cluster's Secrets", /^apiVersion: v1\n(items:\n- apiVersion: v1\n {2})?data:\n[^]*^ *kind: Secret$/m],
  ["a bucket's key", /^AWS_SECRET_ACCESS_KEY=['"]?[\w/+]{16}/m],
];
/** The folders that the commands of the manual write, each known by an entry. */
const FOLDERS: [what: string, entry: string][] = [
  ['a data folder', 'postgres/PG_VERSION'],
  ['a data folder', 'issuer-key.json'],
  ['a backup', 'files/postgres'],
];

/** Finds the keys, secrets and dumps in a project. @returns a phrase for each, with its relative path */
export function findSecretFiles(root: string, folder = ''): string[] {
  const known = FOLDERS.find(([, entry]) => existsSync(path.join(root, folder, entry)));
  if (known) return [`${folder || '.'} (${known[0]})`];
  return readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const name = path.join(folder, entry.name);
    if (entry.isDirectory()) return OURS.includes(entry.name) ? [] : findSecretFiles(root, name);
    const head = entry.isFile() ? readHead(path.join(root, name)) : '';
    return FILES.flatMap(([what, pattern]) => (pattern.test(head) ? [`${name} (${what})`] : []));
  });
}

function readHead(file: string): string {
  const [descriptor, buffer] = [openSync(file, 'r'), Buffer.alloc(HEAD_BYTES)];
  const head = buffer.subarray(0, readSync(descriptor, buffer));
  closeSync(descriptor);
  const isZipped = file.endsWith('.sql.gz') && head[0] === 0x1f;
  return (isZipped ? gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }) : head).toString();
}
