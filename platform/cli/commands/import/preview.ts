import type { Outcome, Report } from './report.ts';
import { createRowCheck } from './route/check.ts';
import type { ImportRoute } from './route/route.ts';
import type { RequestRow } from './rows/row.ts';

const SAMPLE_SIZE = 100;

/** Creates the stand-in for sending in a dry run. It checks each row, and adds the first requests to the report. */
export function createPreview(route: ImportRoute, report: Report): (row: RequestRow) => Outcome {
  const check = createRowCheck(route);
  const sample = (report.sample ??= []);
  return ({ line, values, path, body }) => {
    const reason = check(values);
    if (reason !== undefined) return { type: 'refused', code: 'request-invalid', reason };
    if (sample.length < SAMPLE_SIZE) sample.push({ line, path, body });
    return { type: 'imported' };
  };
}
