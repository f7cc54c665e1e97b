import { namesIn } from '../sql-text.ts';
import type { Relation } from './catalog.ts';
import { judgeCascades, judgeForeignKeys } from './judge-foreign-keys.ts';
import { CONDITION, CURRENT_TENANT, isCondition, POLICY } from './row-security.ts';
import { createTruncateTrigger, TRIGGER_PREFIX, TRUNCATE_TRIGGER } from './triggers.ts';
import { mayReachRows, partOf, protect, unlessShared, warning, when, type Context, type Verdict } from './verdict.ts';

/** Judges a table, a view, a sequence, or a relation of any other kind. */
export function judgeRelation(relation: Relation, context: Context): Verdict[] {
  if (relation.isMade)
    return [...judgeRows(relation, context), ...judgeRules(relation), ...judgeCascades(relation, context)];
  const fault = "is changed by a migration, but may be another program's, so it gets no row-level security";
  return when(
    !relation.isShared && !relation.isForced && relation.kind !== 'S',
    warning(unlessShared(relation, `${fault}: move it into the schema of your tables`)),
  );
}

function judgeRows(relation: Relation, context: Context): Verdict[] {
  const { isShared, kind, tenant } = relation;
  if (isShared) return [...grant(relation, context), ...keepTriggers(relation, []), ...unprotect(relation)];
  switch (kind) {
    case 'S':
      return grant(relation, context);
    case 'v':
      return [...grant(relation, context), ...judgeView(relation), ...judgeSources(relation)];
    case 'r':
    case 'p':
      return tenant
        ? [
            ...protectUnlessOrphaned(relation, context),
            ...judgeColumns(relation),
            ...judgePolicies(relation),
            ...judgeBackfill(relation, context),
          ]
        : [refusal(relation, unlessShared(relation, 'needs the column "tenant text not null", of that type'))];
    default:
      return [refusal(relation, unlessShared(relation, 'can have no row-level security: make it a table'))];
  }
}

/** With `strict: false`, these faults are refused within the schema only. An object outside may be an application's own. */
function refusal({ isInSchema }: Relation, text: string): Verdict {
  return { type: isInSchema ? 'refusal' : 'warning', text };
}

function judgeView({ sql, ownerBypasses, isInvoker }: Relation): Verdict[] {
  return when(ownerBypasses && !isInvoker, protect(`alter view ${sql} set (security_invoker = on)`));
}

/** The policy would hide a row without a tenant from everybody, also from the migration that is to give it one. */
function protectUnlessOrphaned(table: Relation, context: Context): Verdict[] {
  const verdicts = [...grant(table, context), ...protectTable(table, context), ...judgeSources(table)];
  if ((table.isForced && !table.isBackfilled) || !table.tenant?.isNullable) return verdicts;
  const outcome = table.isInSchema || table.isForced ? 'which nobody can see' : 'so it is open to all tenants';
  const text = `the table ${table.name} has rows without a tenant, ${outcome}: give them one in a migration`;
  const query = `select from ${table.sql} where tenant is null`;
  return [
    {
      type: 'depends',
      query,
      some: [warning(text), ...when(table.isInSchema || table.isForced, ...verdicts)],
      none: verdicts,
    },
  ];
}

function protectTable(table: Relation, context: Context): Verdict[] {
  const { sql, name, isForced, tenant, policies, triggers, mayAlter, mayTruncate } = table;
  const keys = judgeForeignKeys(table, context);
  return [
    ...when(!isForced, protect(`alter table ${sql} enable row level security, force row level security`)),
    ...when(!tenant?.hasDefault, protect(`alter table ${sql} alter tenant set default ${CURRENT_TENANT}`)),
    ...when(
      !policies.some((each) => each.name === POLICY),
      protect(`create policy ${POLICY} on ${sql} using (${CONDITION})`),
    ),
    ...when(
      mayTruncate && !triggers.some((each) => each.name === TRUNCATE_TRIGGER),
      mayAlter
        ? protect(createTruncateTrigger(context.own, sql))
        : warning(`truncate would empty the table ${name} for all tenants: revoke that right`),
    ),
    ...keepTriggers(table, [TRUNCATE_TRIGGER, ...keys.triggers]),
    ...keys.verdicts,
  ];
}

/** Enables those of our triggers that are needed, and drops the others. */
function keepTriggers({ sql, triggers, mayAlter }: Relation, needed: string[]): Verdict[] {
  return triggers
    .filter(({ name }) => mayAlter && name.startsWith(TRIGGER_PREFIX))
    .flatMap(({ name, isEnabled }) =>
      needed.includes(name)
        ? when(!isEnabled, protect(`alter table ${sql} enable trigger "${name}"`))
        : [protect(`drop trigger "${name}" on ${sql}`)],
    );
}

/** A table that is declared shared later must be the same as where all migrations have run at one start. */
function unprotect({ sql, policies, mayAlter }: Relation): Verdict[] {
  return when(
    mayAlter && policies.map(({ name }) => name).join() === POLICY,
    protect(
      `drop policy ${POLICY} on ${sql}; alter table ${sql} disable row level security, no force row level security`,
    ),
  );
}

function grant({ sql, schemaSql, kind, isGranted }: Relation, { role }: Context): Verdict[] {
  const rights = kind === 'S' ? 'all on sequence' : 'select, insert, update, delete on';
  return when(
    role && !isGranted,
    protect(`grant usage on schema ${schemaSql} to ${role}; grant ${rights} ${sql} to ${role}`),
  );
}

function judgeColumns(table: Relation): Verdict[] {
  const { name, tenant, commonKeys, largeObjects } = table;
  return [
    ...commonKeys.map((key) => {
      const text = `the key ${key.name} of the table ${name} needs the column tenant, since two tenants may have the same values`;
      return key.seemsSafe ? warning(`${text}: put it first, and compare it with =`) : refusal(table, text);
    }),
    ...when(
      !tenant?.isExact,
      warning(`the column tenant of the table ${name} takes different tenants for equal: give it the collation "C"`),
    ),
    ...table.foreignKeys
      .filter(({ clearsTenant }) => clearsTenant && tenant?.isNullable)
      .map((key) =>
        warning(
          `the key ${key.name} of the table ${name} would take the tenant from a row: write "on delete set null (COLUMN)"`,
        ),
      ),
    ...largeObjects.map((column) =>
      warning(`the column ${column} of the table ${name} is for large objects, which all tenants can read: use bytea`),
    ),
  ];
}

/** A trigger that relies on the policy mixes tenants when a migration's write runs it. */
function judgeBackfill(table: Relation, context: Context): Verdict[] {
  if (!table.isBackfilled || !table.isForced) return [];
  const fault = 'sees all tenants when a migration writes its table: let its statements name the column tenant';
  return table.triggers
    .filter(({ name, isShared, isEnabled }) => isEnabled && !isShared && !name.startsWith(TRIGGER_PREFIX))
    .filter(({ body }) => mayReachRows(body, context) && !namesIn(body).has('tenant'))
    .map(({ name }) => warning(unlessShared(partOf(table, 'trigger', name), fault)));
}

function judgePolicies(table: Relation): Verdict[] {
  return table.policies.flatMap(({ name, isPermissive, expressions }) => {
    const fault = `the policy ${name} of the table ${table.name} could show the rows of other tenants`;
    return name === POLICY
      ? when(!expressions.every(isCondition), warning(`${fault}, since it was changed: drop it, and it is made anew`))
      : when(isPermissive, refusal(table, `${fault}: create it "as restrictive"`));
  });
}

/** A rule runs as the owner of its table, and without policies if the action of a foreign key has caused it. */
function judgeRules({ name, rules, ownerBypasses, foreignKeys }: Relation): Verdict[] {
  const fault = 'can run with rights that reach all tenants: make it a trigger';
  return when(
    ownerBypasses || foreignKeys.some(({ actions }) => actions.length > 0),
    ...rules.map((rule) => warning(unlessShared({ type: 'rule', name: `${rule} on ${name}` }, fault))),
  );
}

function judgeSources(relation: Relation): Verdict[] {
  return relation.openSources.map((source) =>
    warning(unlessShared(relation, `shares its rows with ${source}, which is open to all tenants: protect that`)),
  );
}
