import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { openAuthority } from '@tradewind/compose/servers/certificates.ts';

/** Creates a self-signed certificate for tests, as the options of a TLS server. */
export async function selfSigned(): Promise<{ cert: string; key: string }> {
  const folder = mkdtempSync(path.join(tmpdir(), 'self-signed-'));
  const { certificate: cert, key } = await openAuthority({ folder, now: Date.now() });
  rmSync(folder, { recursive: true });
  return { cert, key };
}
