/** A resource that opens at its first use, and again after a failed attempt. */
export interface LazyResource<T> {
  get(): Promise<T>;
  /** Closes the resource if it was opened. */
  close(): Promise<void>;
}

export function openLazily<T extends { close(): Promise<void> }>(open: () => Promise<T>): LazyResource<T> {
  let opened: Promise<T> | undefined;
  return {
    get() {
      if (opened) return opened;
      const opening = open();
      opening.catch(() => {
        if (opened === opening) opened = undefined;
      });
      return (opened = opening);
    },
    async close() {
      await opened?.then(
        (each) => each.close(),
        () => undefined,
      );
    },
  };
}
