import type { Design } from '../design/design.ts';
import type { Action, Visit } from '../design/visits.ts';
import { tenantOf, toRequest } from '../play/requests.ts';

/** Prints visits as the file of a workload, whose one visit plays them side by side. */
export function printWorkload(design: Design, visits: Visit[], beatMs: number): string {
  const printActions = (visit: Visit) => visit.actions.flatMap((action) => printAction(design, visit, action, beatMs));
  const setUp = visits.filter((visit) => visit.isSetUp && visit.tenant === visits[0]!.tenant).flatMap(printActions);
  const cases = visits
    .filter(({ isSetUp }) => !isSetUp)
    .map((visit) => {
      const tenant = tenantOf(design, visit);
      return `${tenant ? `// This visit is for the tenant ${tenant}.\n` : ''}async () => {
        await visitor.sleep(${visit.at});
        ${printActions(visit).join('\n')}
      }`;
    });
  return `import { workload } from 'tradewind';

    export default workload({
      count: 1,
      ${setUp.length > 0 ? `async setUp(visitor) { ${setUp.join('\n')} },` : ''}
      visits: {
        async cases(visitor) {
          const cases = [${cases.map((each) => `\n${each}`).join(',')}];
          await Promise.all(cases.map((play) => play()));
        },
      },
    });\n`;
}

function printAction(design: Design, visit: Visit, action: Action, beatMs: number): string[] {
  const { method, path, body, customer, roles, key, headers, inlet, isIdentified } = toRequest(design, visit, action);
  const json = (value: unknown) => JSON.stringify(value);
  const options = json({ ...(isIdentified ? { customer: null } : { customer, roles }), key, headers });
  const calls = {
    GET: `get('${path}', ${options})`,
    POST: `post('${path}', ${json(body)}, ${options})`,
    webhook: `deliver('${path}', JSON.stringify(${json(body)}), ${json(headers)})`,
    source: `feed('${path}', ${json(body)})`,
  };
  const request = `await visitor.${calls[inlet ?? method]};`;
  const pauseMs = (action.afterMs ?? 0) + (action.afterBeats ?? 0) * beatMs;
  return [
    ...(pauseMs > 0 ? [`await visitor.sleep(${pauseMs});`] : []),
    request,
    ...(action.isRepeated ? [request] : []),
  ];
}
