import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomically } from '../../os/atomic-write.ts';
import { openPasswords, userNamesOf, type Passwords, type ServedSystem } from './accounts.ts';
import { openAuthority, openServerCertificate } from './certificates.ts';
import { kafkaEnvironment } from './kafka.ts';
import { postgresStatements } from './postgres.ts';
import { rabbitDefinitions } from './rabbitmq.ts';

/** The generated passwords and files that `compose.yaml` and the services need. */
export interface GeneratedFiles {
  passwords: Passwords;
  /** The path of the CA certificate. */
  caFile: string;
  /** A digest of RabbitMQ's users and permissions, which the server reads only when it starts. */
  definitionsDigest: string;
}

const LOCAL_HOSTS = ['localhost', '127.0.0.1'];

/**
 * Fills a folder with certificates, passwords and users of the servers. Valid files stay unchanged. The files are
 * readable by all, since each container runs as another user, but only the folder's owner can enter the folder.
 */
export async function generateServerFiles(system: ServedSystem, folder: string, now: number): Promise<GeneratedFiles> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  chmodSync(folder, 0o700);
  const place = { folder, now };
  const passwords = openPasswords(folder, userNamesOf(system));
  const authority = await openAuthority(place);
  for (const name of ['rabbitmq', 'postgres'] as const)
    await openServerCertificate(place, name, { authority, hosts: [name, ...LOCAL_HOSTS] });
  const kafka = await openServerCertificate(place, 'kafka', { authority, hosts: ['kafka', ...LOCAL_HOSTS] });
  const files = {
    'kafka-keystore.pem': kafka.key + kafka.certificate,
    'kafka.env': kafkaEnvironment(system, passwords),
    'definitions.json': `${JSON.stringify(rabbitDefinitions(system, passwords), null, 2)}\n`,
    'databases.sql': `${postgresStatements(system, passwords).join('\n')}\n`,
    'postgres-password': `${passwords('postgres', 'admin')}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeIfChanged(path.join(folder, name), text);
  const definitionsDigest = createHash('sha256').update(files['definitions.json']).digest('hex');
  return { passwords, caFile: path.join(folder, 'ca.pem'), definitionsDigest };
}

/** Writes a file only if its content differs, since compose would otherwise recreate the containers. */
function writeIfChanged(file: string, text: string): void {
  try {
    if (readFileSync(file, 'utf8') === text) return;
  } catch {
    // The file does not exist yet.
  }
  writeFileAtomically(file, text, 0o644);
}
