import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { MissingUpcaster } from '@tradewind/messages/contract.ts';
import { judgeChanges } from './changes.ts';
import { judgeClients, type ClientsReport } from './clients.ts';
import type { Finding } from './finding.ts';
import { judgeFolds } from './folds.ts';
import { judgeMoves } from './moves.ts';
import { planDeployment, precedencesOf, type Precedence } from './order.ts';
import { labelOf, partiesOf, servicesThat, type Parties } from './parties.ts';
import { judgeParts } from './parts.ts';
import { judgeQuestions } from './questions.ts';
import { keyOf, keyOfMessage, messagesKnownTo, type MessageRecord, type ServiceRecord } from './record.ts';
import { releaseRecordOf } from './release-record.ts';
import { judgeRollback, type RollbackReport } from './rollback/rollback.ts';
import { judgeServices } from './services.ts';
import { tryUpcasters } from './upcasters.ts';

export interface Report {
  verdict: 'compatible' | 'breaking' | 'unknown';
  /** The findings, with the most serious first. */
  findings: Finding[];
  /**
   * The services in deployment order. Those of one stage can go in any order. It is empty if the order does not matter.
   */
  stages: string[][];
  precedences: Precedence[];
  /** Whether the release can be taken back, and whether its routes take what old clients send. Neither affects `verdict`. */
  rollback?: RollbackReport;
  clients?: ClientsReport;
}

/** What is known of a release besides its services. */
export interface Deployment {
  /** The recorded services that it lacks. */
  removed?: string[];
  /** The removed services whose data is given up. */
  abandoned?: readonly string[];
  /**
   * Whether each process has all services, as under `serve`. There is no order then. What a new process sends, a new one can
   * read, and an old one leaves it to that.
   */
  isTogether?: boolean | undefined;
}

const LEVELS: Finding['level'][] = ['break', 'unknown', 'safe', 'note'];

/**
 * Checks the services' current declarations for compatibility with the records of their deployed releases. A recorded
 * service that is not given is assumed to be unchanged, unless it is named in `removed`.
 */
export function checkContracts(
  services: readonly DeclaredService[],
  recorded: ServiceRecord[],
  { removed = [], abandoned = [], isTogether = false }: Deployment = {},
): Report {
  const gone = removed.map((service): ServiceRecord => ({ format: 1, service, messages: [] }));
  const current = services.map(releaseRecordOf);
  const everything = partiesOf({ current: [...current, ...gone], recorded });
  const ofServices = judgeServices({ current, recorded, removed, abandoned });
  // A message of a service that is renamed or given up needs no finding of its own.
  const isAbandoned = ({ owner, name, formerly = name }: MessageRecord) =>
    ofServices.some(({ message, code }) => message === owner && code !== 'service-gone') ||
    current.some((each) => each.service === owner && [name, formerly].some((one) => each.abandoned?.includes(one)));
  const ofQuestions = judgeQuestions({ current: [...current, ...gone], recorded }, isTogether);
  const precedences = isTogether ? [] : [...precedencesOf(everything), ...ofQuestions.precedences];
  const { stages, breaks } = planDeployment(precedences);
  const findings = merge([
    ...everything.flatMap((parties) => judgeChanges(parties, everything, isAbandoned)),
    ...ofQuestions.findings,
    ...ofServices,
    ...services.flatMap((declared) => judgeParts(declared, recorded, current)),
    ...services.flatMap((declared) => judgeFolds(declared, recorded)),
    ...judgeMoves(services, { current, recorded }),
    ...judgeUpcasters(services, everything),
    ...breaks,
    ...everything.flatMap(noteCode),
  ]);
  const has = (level: Finding['level']) => findings.some((each) => each.level === level);
  return {
    verdict: has('break') ? 'breaking' : has('unknown') ? 'unknown' : 'compatible',
    findings,
    stages,
    precedences,
    rollback: judgeRollback(services, { current, recorded }),
    clients: judgeClients({ current: [...current, ...gone], recorded }),
  };
}

/** Creates the report on contracts that cannot even be loaded, because a version lacks its upcaster. */
export function reportMissingUpcaster({ service, name, version }: MissingUpcaster, recorded: ServiceRecord[]): Report {
  const message = labelOf({ owner: service, name });
  const parties = partiesOf({ current: [], recorded }).find((each) => labelOf(each.message) === message);
  const finding: Finding = {
    level: 'break',
    code: 'upcaster-missing',
    message,
    version,
    detail: `The version has no upcaster from version ${version - 1}.`,
    services: parties ? servicesThat('reads', parties).sort() : [service],
    cure: 'Give .next(schema, upcaster) its second argument.',
  };
  return { verdict: 'breaking', findings: [finding], stages: [], precedences: [] };
}

function judgeUpcasters(services: readonly DeclaredService[], everything: Parties[]): Finding[] {
  const byKey = new Map(everything.map((parties) => [keyOf(parties.message), parties]));
  return [...new Set(services.flatMap(messagesKnownTo))].flatMap((message) => {
    const parties = byKey.get(keyOfMessage(message));
    if (!parties) return [];
    const common = { message: labelOf(parties.message), services: servicesThat('reads', parties) };
    return tryUpcasters(message.definition, message.kind).map((outcome) => ({ ...outcome, ...common }));
  });
}

function noteCode({ message, owner }: Parties): Finding[] {
  if (!owner.checked) return [];
  const detail = 'It has code, such as a refinement. The check does not see a change in what that code uses.';
  return (owner.after?.versions ?? []).flatMap((schema, index): Finding[] =>
    JSON.stringify(schema).includes('"x-code"')
      ? [{ level: 'note', code: 'code-unjudged', message: labelOf(message), version: index + 1, detail, services: [] }]
      : [],
  );
}

/**
 * Merges duplicate findings. One schema change is found once for each direction (backward and forward), and once for
 * each service that has a copy of the contract.
 */
function merge(findings: Finding[]): Finding[] {
  const merged = new Map<string, Finding>();
  for (const finding of findings) {
    const key = JSON.stringify([finding.message, finding.version, finding.detail]);
    const first = merged.get(key) ?? finding;
    merged.set(key, { ...first, services: [...new Set([...first.services, ...finding.services])].sort() });
  }
  const rank = ({ level, message }: Finding) => `${LEVELS.indexOf(level)} ${message}`;
  return [...merged.values()].sort((a, b) => rank(a).localeCompare(rank(b), 'en'));
}
