import path from 'node:path';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { loadServices, loadSystem } from '@tradewind/core/systems/load.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import { missingUpcasterOf } from '@tradewind/messages/contract.ts';
import { describeFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import { noteImport } from '@tradewind/run/loader/user-modules.ts';
import { checkContracts, reportMissingUpcaster, type Report } from '@tradewind/upkeep/evolution/check.ts';
import { releaseRecordOf } from '@tradewind/upkeep/evolution/release-record.ts';
import { resolveSystemFile } from '../../system-file.ts';
import { UserError } from '../../terminal.ts';
import { RecordFolder } from './record-folder.ts';

export interface JudgeOptions {
  /** The folder of the records. */
  records?: string | undefined;
  /** Whether all services are deployed as one. */
  together?: boolean | undefined;
}

interface Judged {
  file: string;
  /** Whether the file declares a whole system, and not one service. */
  isSystem: boolean;
  report: Report;
  folder: RecordFolder;
  services: DeclaredService[];
  /** Services that have a record, but are no longer in the system. */
  removed: string[];
}

/**
 * Compares the contracts in a system's file with their records.
 * @throws UserError
 */
export async function checkFile(given: string | undefined, options: JudgeOptions): Promise<Report> {
  const { report, folder, services, file, isSystem } = await judge(given, options);
  // A wrong path must not pass as a system in which everything is new.
  if (services.length > 0 && folder.own.length + folder.others.length === 0)
    throw new UserError(
      `${folder.path} has no records: run \`tradewind contracts record\` on the code that is deployed`,
    );
  if (isSystem && report.verdict === 'compatible') await checkStarts(file);
  return report;
}

/** Refuses what a start would, such as a route that two services declare. @throws UserError */
async function checkStarts(file: string): Promise<void> {
  try {
    manifestOf(await loadSystem(file));
  } catch (cause) {
    throw new UserError(describeFault(cause), { cause });
  }
}

/**
 * Writes the records of the contracts that a system's file declares.
 * @returns in `changed`, the files that were written or removed. It is absent if an incompatible change blocked that.
 * @throws UserError
 */
export async function recordFile(
  given: string | undefined,
  { force = false, ...options }: JudgeOptions & { force?: boolean },
): Promise<{ report: Report; changed?: string[] }> {
  const { report, folder, services, removed } = await judge(given, options);
  if (services.length === 0 && force)
    throw new UserError(`${report.findings[0]?.message} needs an upcaster, also with --force`);
  // The first record describes what is already deployed, so findings about the order of deployment do not block it.
  const isFirst =
    folder.own.length === 0 && report.findings.every(({ level, code }) => level !== 'break' || code === 'no-order');
  if (report.verdict !== 'compatible' && !force && !isFirst) return { report };
  return {
    report,
    changed: [
      ...services.flatMap((each) => folder.write(releaseRecordOf(each))),
      ...removed.map((each) => folder.remove(each)),
    ],
  };
}

async function judge(given: string | undefined, { records, together }: JudgeOptions): Promise<Judged> {
  const file = resolveSystemFile(given ?? '.');
  const folder = new RecordFolder(records ?? path.relative('.', path.join(path.dirname(file), 'recorded-contracts')));
  const recorded = [...folder.own, ...folder.others];
  noteImport(file);
  try {
    const { kind, services, abandoned } = await loadServices(file);
    if (together && kind !== 'system') throw new UserError(`--together needs a system, but ${file} has one service`);
    const isDeclared = (name: string) => services.some((each) => each.name === name);
    const removed =
      kind === 'system' ? folder.own.map(({ service }) => service).filter((name) => !isDeclared(name)) : [];
    const deployment = { removed, abandoned: kind === 'system' ? abandoned : [], isTogether: together };
    return {
      report: checkContracts(services, recorded, deployment),
      file,
      isSystem: kind === 'system',
      folder,
      services,
      removed,
    };
  } catch (cause) {
    const missing = missingUpcasterOf(cause);
    if (!missing) throw new UserError(describeFault(cause), { cause });
    return {
      report: reportMissingUpcaster(missing, recorded),
      file,
      isSystem: false,
      folder,
      services: [],
      removed: [],
    };
  }
}
