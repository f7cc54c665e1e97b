import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from '@jest/globals';
import { createFolder } from '../../../test/bed/bed.ts';
import { findSecretFiles } from './secret-files.ts';

const root = createFolder('secret-files');
afterAll(() => rmSync(root, { recursive: true }));

const DUMP = '--\n-- PostgreSQL database dump\n--\n\n';
const SECRET = 'data:\n    password: c2VjcmV0\n  kind: Secret\n';

function findIn(name: string, files: Record<string, string | Buffer>): string[] {
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name, file)), { recursive: true });
    writeFileSync(path.join(root, name, file), content);
  }
  return findSecretFiles(path.join(root, name)).sort();
}

test('keys, secrets and dumps are found under any name', () => {
  const found = findIn('leaky', {
    a: '{"format":"tradewind-personal-keys/1"}\n',
    b: '{"kind":"export","format":1,"tenant":"north"}\n',
    'c/monday': 'PGDMP\u0001\u0010',
    'd.sql.gz': gzipSync(`${DUMP}DROP DATABASE IF EXISTS rooms;\nCREATE DATABASE rooms;\n${'row\n'.repeat(100_000)}`),
    e: `apiVersion: v1\nitems:\n- apiVersion: v1\n  ${SECRET}kind: List\n`,
    f: 'AWS_ACCESS_KEY_ID=made-up\nAWS_SECRET_ACCESS_KEY=madeupmadeupmadeup\n',
    'g/issuer-key.json': '{}',
    'h/monday/files/postgres/PG_VERSION': '17',
  });
  expect(found).toEqual([
    'a (personal keys)',
    "b (a tenant's export)",
    'c/monday (a dump of a database)',
    'd.sql.gz (a dump of a database)',
    "e (a cluster's Secrets)",
    "f (a bucket's key)",
    'g (a data folder)',
    'h/monday (a backup)',
  ]);
});

test("a user's assets are none", () => {
  const found = findIn('clean', {
    'templates/mail.html': '<p>Your key is ready.</p>',
    'migrations/001_old.sql': `${DUMP}CREATE TABLE "rooms" ();\n`,
    'seed.sql.gz': gzipSync('insert into rooms values (1)'),
    'ca.pem': '-----BEGIN CERTIFICATE-----\n',
    'example.env': 'AWS_SECRET_ACCESS_KEY=\n',
    'settings.yaml': 'apiVersion: v1\ndata:\n  a: b\nkind: ConfigMap\n',
    'empty.sql.gz': '',
    'node_modules/a/test.dump': 'PGDMP',
  });
  expect(found).toEqual([]);
});
