export const gapKinds = ['not-current', 'not-whole', 'perhaps-not-whole'] as const;

/** Why the rows of a view or a projection take no new events, or lack earlier ones. */
export interface Gap {
  kind: (typeof gapKinds)[number];
  detail: string;
}

export function describeGap(subject: string, { kind, detail }: Gap): string {
  return `${subject} is ${kind.replaceAll('-', ' ')}. ${detail}`;
}
