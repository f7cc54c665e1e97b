import { abandonPart } from '@tradewind/core/parts/stored-names.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import { describeLack, lackFinder } from '../schema/lack.ts';
import type { Orphan } from './orphan.ts';

/** Some live rows of one version of a view. */
export interface SampledView {
  view: string;
  version: number;
  rows: { key: string; row: Record<string, unknown> }[];
}

/** Finds the rows that no declared view reads, and those that an edited view would serve as they are. */
export function judgeViews({ parts, abandoned }: DeclaredService, stored: SampledView[]): Orphan[] {
  return [...Map.groupBy(stored, ({ view }) => view)].flatMap(([name, versions]) => {
    const view = parts.filter(isView).find(({ storedAs }) => storedAs === name);
    if (view) return judgeRows(view, versions.find(({ version }) => version === view.version)?.rows ?? []);
    const text = `no view reads the rows of the view ${name}: if it was renamed, give it formerly: '${name}', or the view gets only the events that the log still has; if nobody needs the rows, ${abandonPart(name)}`;
    return abandoned?.includes(name) ? [] : [{ harms: false, text }];
  });
}

function judgeRows(view: View, rows: SampledView['rows']): Orphan[] {
  const { name, version, keyField, fold } = view;
  const cure = `give it version: ${version + 1}, which builds them anew`;
  const isPlain = (field: string) => !fold.personal.some(({ path }) => path[0] === /^[^.[]*/.exec(field)?.[0]);
  const findLack = lackFinder(view.row, 'input');
  const lack = rows.map(({ row }) => findLack(row)).find((each) => each && isPlain(each.field));
  if (lack)
    return [{ harms: lack.kind !== 'value', text: `stored rows of the view ${name} ${describeLack(lack)}: ${cure}` }];
  const keys = (field: string) => rows.every(({ key, row }) => String(row[field]) === key);
  const former = Object.keys(rows[0]?.row ?? {}).find(keys);
  if (keyField === undefined || !former || !(keyField in view.row.shape) || keys(keyField)) return [];
  return [
    { harms: false, text: `stored rows of the view ${name} seem to have the key ${former}, not ${keyField}: ${cure}` },
  ];
}
