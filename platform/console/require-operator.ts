import { tokenErrors, type TokenVerifier } from '@tradewind/chassis/auth/token-verifier.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import type { RequestHandler, Response } from 'express';
import { sendProblem } from './answer.ts';
import { SECRET_HEADER } from './secret-header.ts';

/** The token that a request to the console has shown, and the name of its operator. */
export interface OperatorSession {
  token: string;
  operator: string | undefined;
}

/** Refuses each request that does not have an operator's token in the place of the console's secret. */
export function requireOperator(tokens: TokenVerifier): RequestHandler {
  return async (request, response, next) => {
    const token = request.get(SECRET_HEADER) ?? '';
    const refuse = (detail: string) =>
      sendProblem(response.set('www-authenticate', 'Console-Secret'), {
        status: 401,
        code: 'console-token-missing',
        title: "The console needs an operator's token",
        detail,
      });
    if (token === '') return refuse(`Send one as ${SECRET_HEADER}.`);
    try {
      const caller = await tokens.verify(token);
      if (caller.role !== 'operator') return refuse("The token is not an operator's.");
      if (caller.tenant !== undefined)
        return refuse('The console shows all tenants, so it needs a token without a tenant.');
      response.locals['session'] = {
        token,
        operator: describePrincipal(caller.actor ?? caller.name),
      } satisfies OperatorSession;
    } catch (error) {
      if (tokenErrors.is(error, 'token-invalid')) return refuse(error.message);
      return sendProblem(response, { status: 503, code: 'keys-unavailable', title: 'The token cannot be checked now' });
    }
    next();
  };
}

/** Returns the session of a request that `requireOperator` has let in. */
export function sessionOf(response: Response): OperatorSession | undefined {
  return response.locals['session'] as OperatorSession | undefined;
}
