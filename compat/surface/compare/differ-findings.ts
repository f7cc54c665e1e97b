/** One change, as oasdiff reports it. */
export interface Finding {
  id: string;
  text: string;
  /** The severity: 1 is information, 2 a warning, 3 an error. */
  level: number;
  operation?: string;
  path?: string;
}

/** Changes that oasdiff only mentions, though a released program would notice them. */
const ALSO_BREAKING = [
  /^api-operation-id-removed$/,
  /^api-security-(added|scope-added)$/,
  /^request-.*default-value-(changed|removed)$/,
  /^response-(body|property)-(any-of-added|const-removed)$/,
  /^response-property-pattern-(changed|removed)$/,
  /^response-non-success-status-removed$/,
];

/** Whether a change can break a program that was written against the older document. */
export function isBreaking({ id, level }: Finding): boolean {
  return level > 1 || ALSO_BREAKING.some((pattern) => pattern.test(id));
}

/** Rewords a finding about a schema that was wrapped as an operation, without the HTTP terms. */
export function describeInSchema({ id, text }: Finding): string {
  if (id.startsWith('api-path-removed')) return 'is gone';
  return text
    .replaceAll(/ (for|from|in) the response (with the `200` status|status `200`)| for (the )?status `200`/g, '')
    .replaceAll(/\brequest('s)?\b/g, 'sent')
    .replaceAll(/\bresponse('s)?\b/g, 'received');
}
