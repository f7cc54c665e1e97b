import { tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import { Refused, type OperatorApi } from './api.ts';
import { fetchRoutes } from './served-routes.ts';

/**
 * Says how else an id that was not found may have to be written: encoded, or with its tenant.
 * @returns a sentence with a space before it, or nothing
 */
export async function hintAtForm(api: OperatorApi, id: string): Promise<string> {
  // This module loads zod, which `--help` does not need.
  const { subjectToId } = await import('@tradewind/chassis/auth/subject.ts');
  const [tenant, own] = [tenantOf(id), unscopedId(id)];
  const raw = [tenant ?? '', own].find((each) => /[^\w.-]/.test(each));
  if (raw) return ` If ${JSON.stringify(raw)} is from a token, it is stored as ${subjectToId(raw)}.`;
  const hasTenants = (await fetchRoutes(api)).some(
    ({ path, fields }) =>
      /^\/(sagas|aggregates)\/[^/]+\/\{id\}$/.test(path) && fields.some(({ name }) => name === 'tenant'),
  );
  if (!hasTenants) return '';
  return tenant === undefined
    ? ' Only the first tenant was searched: for another, write the id as TENANT/ID.'
    : ` Only the tenant ${tenant} was searched: check its spelling too.`;
}

/** Returns what a service has added to its answer that there is no such saga or aggregate, with a space before it. */
export function reasonIn({ message }: Error): string {
  const [, reason = ''] = /^There is no such [^ ]+\.( .+) \([a-z-]+\)$/.exec(message) ?? [];
  return reason.replace(/\w$/, '$&.');
}

/** Adds the hint at an id's form to the refusal of a request about it, unless the service has given a reason. */
export async function withHint(api: OperatorApi, id: string, error: unknown): Promise<unknown> {
  if (!(error instanceof Refused) || reasonIn(error)) return error;
  const isAboutId = error.status === 404 || (error.code === 'request-invalid' && /[^\w./-]/.test(id));
  const hint = isAboutId ? await hintAtForm(api, id) : '';
  return hint ? new Refused(error.code, error.status, `${error.message}.${hint}`) : error;
}
