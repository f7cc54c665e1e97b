/** A service level objective over 30 days. The Helm chart gets Prometheus recording rules, alerts and values for it. */
export interface Objective {
  /** The value of the label `objective`, in lower-case words with hyphens. */
  name: string;
  /** A sentence that explains what `percent` measures. */
  description: string;
  /** The default target: the percentage of events that must succeed. */
  percent: number;
  /** A latency threshold above which an event counts as a failure. `choices` are the histogram's bucket bounds. */
  within?: { seconds: number; description: string; choices?: number[] };
  /** The name of the alert that fires when the error budget burns too fast. */
  alert: string;
  /** The first words of that alert's summary. */
  summary: string;
  /** Whether the objective counts seconds rather than events, so that no minimum number of failures applies. */
  measuresTime?: boolean;
  /**
   * Returns two Prometheus queries over 5 minutes: the rate of all events, and the rate of failures. The arguments may
   * be Helm templates.
   */
  measure(given: { namespace: string; withinSeconds: string }): { events: string; errors: string };
}
