const PARENT_INTERVAL_MS = 500;

/**
 * Resolves at the first SIGINT, SIGTERM or SIGHUP. A second signal ends the process at once, except SIGHUP, which a
 * closing terminal may send several times. Under npm or npx it also resolves when they are told to end, since their
 * shell does not forward the signal.
 */
export function waitForSignal(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    let told = false;
    const listener = (signal: NodeJS.Signals) => {
      if (told && signal !== 'SIGHUP') process.exit(130);
      told = true;
      resolve(signal);
    };
    process.on('SIGINT', listener).on('SIGTERM', listener).on('SIGHUP', listener);
    if (process.env.npm_lifecycle_event !== undefined) onParentExit(() => resolve('SIGTERM'));
  });
}

function onParentExit(act: () => void): void {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    act();
  }, PARENT_INTERVAL_MS);
  timer.unref();
}
