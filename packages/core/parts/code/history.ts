import type { EventType } from '@tradewind/messages/contract.ts';
import { declarationErrors } from '@tradewind/messages/declaration-error.ts';
import type { Ingredient } from './derivation.ts';
import { findDifference, type Print } from './function-print.ts';

/** The code that has written the rows of one version of a view or a projection. It is stored with them. */
export interface CodeHistory {
  /** Each code that was accepted, oldest first, with its prints by the ids of its ingredients. */
  accepted: { revision: number; prints: Record<string, Print> }[];
  /** The wire types of all events that the part's own service has declared meanwhile. */
  known: string[];
}

/** The code of a view or a projection in this process. */
export interface DeclaredCode {
  revision: number;
  ingredients: Ingredient[];
  /** The wire types of all events of the part's own service. */
  ownEvents: readonly string[];
}

export type CodeVerdict =
  /** `history` is the stored one itself if there is nothing to note. */
  | { type: 'accepted'; history: CodeHistory }
  /** `what` names the first difference, and `revision` is the lowest that would declare it harmless. */
  | { type: 'changed'; what: string; revision: number };

/** A rollback beyond this many codes meets a revision without a record, and that is accepted too. */
const MAX_ACCEPTED = 30;

/** Lists the wire types of a service's events, if it has one of these. */
export function ownEventsAmong(events: readonly EventType[], service: string): readonly string[] {
  return events.find((event) => event.service === service)?.definition.siblings ?? [];
}

/** Returns the history of rows that only this code has written. */
export function firstHistory(declared: DeclaredCode): CodeHistory {
  return noted({ accepted: [], known: [] }, declared);
}

/**
 * Decides whether code may go on with stored rows. It may if it has run on them before, as in a rollback, if its revision
 * is new to them, or if it only adds handlers for events that its own service declares for the first time.
 * @param stored is undefined for rows whose code was never noted. They count as written by this code.
 */
export function judgeCode(stored: CodeHistory | undefined, declared: DeclaredCode): CodeVerdict {
  return stored ? judge(withPieces(stored, declared), declared) : { type: 'accepted', history: firstHistory(declared) };
}

/** A stored print that lacks its helpers takes those of the first code that has its shape. */
function withPieces(stored: CodeHistory, { ingredients }: DeclaredCode): CodeHistory {
  const accepted = stored.accepted.map((code) => {
    const completed = ingredients.flatMap(({ id, print }) => {
      const before = code.prints[id];
      return before && !before.pieces && print.pieces && findDifference(before, print) === undefined
        ? [[id, print] as const]
        : [];
    });
    return completed.length > 0 ? { ...code, prints: { ...code.prints, ...Object.fromEntries(completed) } } : code;
  });
  return accepted.every((code, at) => code === stored.accepted[at]) ? stored : { ...stored, accepted };
}

function judge(stored: CodeHistory, declared: DeclaredCode): CodeVerdict {
  const { revision, ingredients, ownEvents } = declared;
  const unknown = ownEvents.filter((type) => !stored.known.includes(type));
  const same = stored.accepted.filter(({ prints }) => findChange(prints, ingredients) === undefined);
  const peers = stored.accepted.filter((each) => each.revision === revision);
  if (same.some((each) => peers.includes(each)))
    return {
      type: 'accepted',
      history: unknown.length > 0 ? { ...stored, known: [...stored.known, ...unknown] } : stored,
    };
  const isNew = ({ event = '' }: Ingredient) => stored.known.length > 0 && unknown.includes(event);
  const withPast = ingredients.filter((each) => !isNew(each));
  const changes = peers.map(({ prints }) => findChange(prints, withPast));
  const what = changes.at(-1);
  if (what === undefined || same.length > 0 || changes.includes(undefined))
    return { type: 'accepted', history: noted(stored, declared) };
  return { type: 'changed', what, revision: Math.max(...stored.accepted.map((each) => each.revision)) + 1 };
}

/** A view or a projection, as a refusal names it. */
interface Subject {
  kind: string;
  name: string;
  version: number;
  /** An error that was made where the part is declared. Its stack leads to the user's line. */
  declaredAt: Error;
}

type Change = Extract<CodeVerdict, { type: 'changed' }>;

/** @throws CodedError `declaration-invalid` */
export function refuseChange({ kind, name, version, declaredAt }: Subject, { what, revision }: Change): never {
  throw declarationErrors.error(
    'declaration-invalid',
    `the ${kind} ${name} has rows that other code has made: ${what}. Give it version: ${version + 1} to build them again, or revision: ${revision} if they are still right`,
    { cause: declaredAt },
  );
}

/** Says that `tradewind start` builds a part again, and what a deployment will ask for. */
export function describeRebuild({ kind, name, version }: Subject, what: string): string {
  return `the ${kind} ${name} is built again, since ${what}. If version ${version} is deployed anywhere, give it version: ${version + 1}`;
}

function findChange(prints: Record<string, Print>, ingredients: Ingredient[]): string | undefined {
  for (const { id, label, print } of ingredients) {
    const before = prints[id];
    if (!before) return `${label} is new`;
    const changed = findDifference(before, print);
    if (changed !== undefined) return changed ? `${label} uses ${changed}, which has changed` : `${label} has changed`;
  }
  const gone = Object.keys(prints).find((id) => !ingredients.some((each) => each.id === id));
  return gone && `it no longer handles ${gone}`;
}

function noted({ accepted, known }: CodeHistory, { revision, ingredients, ownEvents }: DeclaredCode): CodeHistory {
  const prints = Object.fromEntries(ingredients.map(({ id, print }) => [id, print]));
  return {
    accepted: [...accepted, { revision, prints }].slice(-MAX_ACCEPTED),
    known: [...new Set([...known, ...ownEvents])],
  };
}
