import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { runDeclared } from '../run-declared.ts';

/** Runs one service as this process, on the servers that `env` names, until a signal stops it. */
export async function runService(service: DeclaredService, env: Record<string, string | undefined>): Promise<void> {
  await runDeclared(service, env);
}
