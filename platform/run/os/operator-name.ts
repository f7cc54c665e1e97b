import { userInfo } from 'node:os';

/**
 * Returns the name of the person who runs this program: `$TRADEWIND_OPERATOR`, or else their login, if they have one.
 */
export function operatorName(env: NodeJS.ProcessEnv): string | undefined {
  return env['TRADEWIND_OPERATOR'] || env['SUDO_USER'] || loginName();
}

function loginName(): string | undefined {
  try {
    return userInfo().username;
  } catch {
    return undefined; // The user of a container often has no account.
  }
}
