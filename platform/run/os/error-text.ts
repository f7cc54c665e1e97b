import { getSystemErrorMap } from 'node:util';

/** Returns the reason of a system error in words, such as `permission denied`. */
export function errorReason(error: unknown): string {
  const { errno, message } = error as NodeJS.ErrnoException;
  return (errno !== undefined && getSystemErrorMap().get(errno)?.[1]) || message;
}
