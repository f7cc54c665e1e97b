/** What clients may expect of a system within 30 days. It gets recording rules, alerts and values in the chart. */
export interface Objective {
  /** Lower-case words with hyphens: the label `objective`. */
  name: string;
  /** What `percent` means, as a sentence. */
  description: string;
  /** The default of the share that must succeed. */
  percent: number;
  /** Where what takes too long is a failure. `choices` are the bounds of a histogram. */
  within?: { seconds: number; description: string; choices?: number[] };
  /** The name of the alert that tells when its error budget burns. */
  alert: string;
  /** How the summary of that alert begins. */
  summary: string;
  /** It counts seconds and not events, so no least number of failures applies. */
  measuresTime?: boolean;
  /** Two queries of Prometheus over 5 minutes: what could fail a second, and what does. The arguments may be templates of Helm. */
  measure(given: { namespace: string; withinSeconds: string }): { events: string; errors: string };
}
