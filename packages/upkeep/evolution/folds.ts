import { firstHistory, judgeCode, type DeclaredCode } from '@tradewind/core/parts/code/history.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { codeOf as codeOfProjection } from '@tradewind/core/tables/projection/code.ts';
import { isProjection } from '@tradewind/core/tables/projection/definition.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { codeOf as codeOfView } from '@tradewind/core/views/code.ts';
import type { Finding } from './finding.ts';
import type { FoldRecord, ServiceRecord } from './record.ts';

interface Fold {
  kind: string;
  name: string;
  version: number;
  code: DeclaredCode;
}

/** Records the code of a service's views and projections. */
export function foldRecordsOf(declared: DeclaredService): FoldRecord[] {
  return foldsOf(declared).map(({ name, version, code }) => ({ name, version, history: firstHistory(code) }));
}

/** Finds each view and projection whose changed code a start would refuse. */
export function judgeFolds(declared: DeclaredService, recorded: ServiceRecord[]): Finding[] {
  const { name: service } = declared;
  const before = recorded.find((each) => each.service === service)?.release?.folds ?? [];
  return foldsOf(declared).flatMap(({ kind, name, version, code }): Finding[] => {
    const verdict = judgeCode(before.find((each) => each.name === name && each.version === version)?.history, code);
    if (verdict.type === 'accepted') return [];
    return [
      {
        level: 'break',
        code: 'view-edited',
        message: `${service}.${name}`,
        services: [service],
        detail: `The ${kind} keeps the rows of version ${version}, but ${verdict.what}.`,
        cure: `Give it version: ${version + 1}, which builds its rows anew, or revision: ${verdict.revision} if they are still right.`,
      },
    ];
  });
}

function foldsOf({ name: service, parts }: DeclaredService): Fold[] {
  return [
    ...parts.filter(isView).map((view) => ({ ...view, name: view.storedAs, code: codeOfView({ view, service }) })),
    ...parts.filter(isProjection).map((each) => ({ ...each, code: codeOfProjection(each, service) })),
  ];
}
