import type { AuditContext, AuditRun, Finding, SagaProgress } from '../audit.ts';
import type { LedgerSources } from '../sources.ts';
export class Sagas implements AuditRun {
  constructor(_: AuditContext) {}
  async beforeStores(_: LedgerSources) {}
  async afterStores(_: LedgerSources) {}
  progressOf(_: string): SagaProgress | undefined {
    return undefined;
  }
  findings(): Finding[] {
    return [];
  }
}
