import { namesIn } from '../sql-text.ts';
import type { Routine } from './catalog.ts';
import { HARMLESS_LANGUAGES } from './kinds.ts';
import { PLAIN_ROLE, TENANT } from './row-security.ts';
import { mayReachRows, protect, unlessShared, warning, when, type Context, type Verdict } from './verdict.ts';

const OTHER_RIGHTS = {
  setting: /^(role|session_authorization|tradewind\.\w+)=/i,
  statement:
    /(\bset_config\s*\(\s*'|(^|[;']|\b(begin|then|else|loop))\s*(re)?set\s+((local|session)\s+)?"?)(role\b|session.authorization|tradewind\.)/i,
};
/** A function with one of these words may need more rights than the plain role has. */
const PRIVILEGED_WORDS = ['execute', 'create', 'alter', 'drop', 'refresh', 'truncate', 'copy', 'grant', 'analyze'];

/** Judges a function or a procedure. */
export function judgeRoutine(routine: Routine, context: Context): Verdict[] {
  const { isShared, language, body, settings, isImmutable, isLeakproof, bypasses } = routine;
  if (isShared) return [];
  const unsafe = (fault: string) => warning(unlessShared(routine, fault));
  return [
    ...when(
      !HARMLESS_LANGUAGES.includes(language),
      unsafe(`is in the language ${language}, which can pass row-level security: write it in SQL or PL/pgSQL`),
    ),
    ...when(
      settings.some((each) => OTHER_RIGHTS.setting.test(each)) || OTHER_RIGHTS.statement.test(body),
      unsafe('chooses its own role or tenant: take that setting out'),
    ),
    ...when(
      isImmutable && (body.includes(TENANT) || mayReachRows(body, context)),
      unsafe("is immutable, so a connection may keep one tenant's result for the next: make it stable"),
    ),
    ...when(isLeakproof, unsafe('is leakproof, so it gets the rows of all tenants: make it "not leakproof"')),
    ...when(
      bypasses,
      context.isSuperuser && !needsItsOwner(routine, context)
        ? protect(`alter routine ${routine.sql} owner to ${PLAIN_ROLE}`)
        : unsafe('runs as an owner who sees all tenants: make it "security invoker"'),
    ),
  ];
}

function needsItsOwner({ body }: Routine, { closedNames }: Context): boolean {
  const names = namesIn(body);
  return [...PRIVILEGED_WORDS, ...closedNames].some((each) => names.has(each));
}
