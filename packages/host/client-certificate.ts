import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { configErrors } from '@tradewind/chassis/config.ts';
import type { ClientCertificate } from '@tradewind/log/kafka/broker-connection.ts';

/** A file, and the setting that names it, for messages. */
interface NamedFile {
  setting: string;
  file: string;
}

/**
 * Reads a client certificate and its key from their files each time they are needed, since they are renewed while processes
 * run. While the files cannot be read, or only one of them has been renewed, the last pair stays in use.
 * @throws CodedError `config-invalid`
 */
export function reloadingClientCertificate(certificate: NamedFile, key: NamedFile): () => ClientCertificate {
  let pair = readPair(certificate, key);
  return () => {
    try {
      pair = readPair(certificate, key);
    } catch {
      // The certificate and key that were read last stay in use.
    }
    return pair;
  };
}

function readPair(certificateFile: NamedFile, keyFile: NamedFile): ClientCertificate {
  const read = (named: NamedFile) => attempt(named, 'cannot be read', () => readFileSync(named.file, 'utf8'));
  const [cert, key] = [read(certificateFile), read(keyFile)];
  const certificate = attempt(certificateFile, 'holds no PEM certificate', () => new X509Certificate(cert));
  const privateKey = attempt(keyFile, 'holds no unencrypted PEM private key', () =>
    createPrivateKey({ key, passphrase: '' }),
  );
  if (!certificate.checkPrivateKey(privateKey))
    throw invalid(keyFile, `is not the key of the certificate in ${certificateFile.file}`);
  return { cert, key };
}

function attempt<Result>(named: NamedFile, problem: string, work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw invalid(named, problem, { cause });
  }
}

function invalid({ setting, file }: NamedFile, problem: string, options?: ErrorOptions): Error {
  return configErrors.error('config-invalid', `${setting}: ${file} ${problem}`, options);
}
