import { tokenErrors, type TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { decodeCaller } from '@tradewind/chassis/http/caller.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';

const operations = portOperations('tokens', { reading: ['verify'], changing: [] });

/**
 * A verifier for tokens that are the caller's name in plain text, such as `customer:c1`. Real signatures are checked on
 * another thread, which would break replay.
 */
export function plainTextTokens(process: SimulatedProcess): TokenVerifier {
  const callPort = createPortCaller(process);
  return {
    verify: (token) =>
      callPort(
        operations.verify,
        async () => {
          const caller = decodeCaller(token);
          if (caller.role === 'service') throw tokenErrors.error('token-invalid', 'No token is issued to a service.');
          return caller;
        },
        () => token,
      ),
  };
}
