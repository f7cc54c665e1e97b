import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { runMigration } from '../migrate.ts';

/** Migrates the databases of one service, which `env` names. A failure ends the process with one line and an exit code. */
export function migrateService(service: DeclaredService, env: Record<string, string | undefined>): Promise<void> {
  return runMigration(service, env);
}
