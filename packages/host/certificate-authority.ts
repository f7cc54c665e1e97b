import { readFileSync } from 'node:fs';
import { configErrors } from '@tradewind/chassis/config.ts';

/** The authority that signed a server's certificate. */
export interface CertificateAuthority {
  /** The authority's certificate, as PEM text. */
  readonly ca: string;
}

/**
 * Creates an authority whose certificate is read from its file each time it is needed, since it is renewed while
 * processes run. While the file cannot be read, the last certificate stays in use.
 * @param variable the environment variable that names the file, for messages.
 * @throws CodedError `config-invalid`
 */
export function reloadingAuthority(variable: string, file: string): CertificateAuthority {
  let ca = readAuthority(variable, file);
  return {
    get ca() {
      try {
        ca = readAuthority(variable, file);
      } catch {
        // The last certificate stays in use.
      }
      return ca;
    },
  };
}

/**
 * Reads a CA certificate from its file.
 * @throws CodedError `config-invalid`
 */
function readAuthority(variable: string, file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    throw configErrors.error('config-invalid', `${variable}: ${file} cannot be read`, { cause });
  }
}
