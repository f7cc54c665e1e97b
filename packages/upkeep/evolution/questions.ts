import type { Finding } from './finding.ts';
import type { Precedence } from './order.ts';
import { labelOf, type Releases } from './parties.ts';
import type { QuestionRecord, ServiceRecord } from './record.ts';
import { findMisfits, type Misfit } from './schema/misfits.ts';

/** Why one release cannot ask another a question. */
type Trouble = Pick<Finding, 'level' | 'code' | 'detail' | 'field'>;

/** One service as it is deployed and as it will be. A service that is not checked stays as it is. */
interface Sides {
  before: ServiceRecord | undefined;
  after: ServiceRecord | undefined;
}

const CURE = 'Keep the question as it is deployed while a service asks it, and make the change in a new question.';

/**
 * Judges each question that a service asks. Nothing of a question is stored, so a change is safe if the asker and the
 * owner fit each other at the end, and with one of the two deployed first.
 * @param isTogether says that each process has all services, and so answers its own questions
 */
export function judgeQuestions(
  { current, recorded }: Releases,
  isTogether: boolean,
): { findings: Finding[]; precedences: Precedence[] } {
  const sidesOf = (name: string): Sides => {
    const [now, before] = [current, recorded].map((all) => all.find(({ service }) => service === name));
    const after = now ?? before;
    return { before: isTogether ? after : before, after };
  };
  const asked = [...recorded, ...current].flatMap(({ service: asker, questions = [] }) =>
    questions.filter(({ owner }) => owner !== asker).map((question) => ({ asker, question })),
  );
  const verdicts = [...new Map(asked.map((each) => [`${each.asker} ${labelOf(each.question)}`, each])).values()]
    .filter(({ asker, question }) => current.some(({ service }) => service === asker || service === question.owner))
    .map(({ asker, question }) => judgeQuestion(question, asker, sidesOf));
  return {
    findings: verdicts.flatMap((each) => (each && 'level' in each ? [each] : [])),
    precedences: verdicts.flatMap((each) => (each && 'first' in each ? [each] : [])),
  };
}

function judgeQuestion(
  question: QuestionRecord,
  asker: string,
  sidesOf: (service: string) => Sides,
): Finding | Precedence | undefined {
  const { owner } = question;
  const [message, asking, owning] = [labelOf(question), sidesOf(asker), sidesOf(owner)];
  const between = (ofAsker: keyof Sides, ofOwner: keyof Sides) =>
    findTrouble(message, asking[ofAsker], owning[ofOwner]);
  const [withOldOwner, withOldAsker] = [between('after', 'before'), between('before', 'after')];
  const trouble = between('after', 'after') ?? (withOldOwner && withOldAsker);
  if (trouble) return { ...trouble, message, services: [asker], cure: CURE };
  if (withOldOwner)
    return { first: owner, then: asker, message, why: `${owner} must answer ${message} as ${asker} will ask it.` };
  return (
    withOldAsker && {
      first: asker,
      then: owner,
      message,
      why: `${asker} must no longer need ${message} as ${owner} answers it now.`,
    }
  );
}

function findTrouble(
  label: string,
  asker: ServiceRecord | undefined,
  owner: ServiceRecord | undefined,
): Trouble | undefined {
  const [asked, answered] = [asker, owner].map((record) => record?.questions?.find((each) => labelOf(each) === label));
  if (!asked || !owner) return undefined;
  if (!answered)
    return {
      level: 'break',
      code: 'message-unknown',
      detail: `The question is asked, but ${owner.service} does not answer it.`,
    };
  const misfits = [
    ...findMisfits(asked.request, answered.request, { parses: true }),
    ...findMisfits(answered.response, asked.response, { parses: true }),
  ].filter(({ kind }) => kind !== 'ignored');
  const misfit = misfits.find(({ kind }) => kind !== 'unknown') ?? misfits[0];
  return misfit && describe(misfit);
}

function describe(misfit: Misfit): Trouble {
  const { field } = misfit;
  if (misfit.kind === 'unknown')
    return {
      level: 'unknown',
      code: 'schema-unjudged',
      field,
      detail: `The field ${field} has changed, and the check cannot tell ${misfit.why}.`,
    };
  const fault = misfit.kind === 'value' ? `may be ${misfit.allows}, which its receiver refuses` : FAULTS[misfit.kind];
  return { level: 'break', code: 'question-edited', field, detail: `The field ${field} ${fault}.` };
}

const FAULTS = {
  missing: 'is not sent, and its receiver needs it',
  optional: 'may be left out, and its receiver needs it',
  refused: 'is sent, and the strict object of its receiver refuses it',
  ignored: 'is ignored',
};
