/**
 * Keeps the process running when its output cannot be written, as on a full disk or a closed terminal. It resolves when
 * the reader of a pipe, such as `head`, has gone.
 */
export function waitForClosedOutput(...streams: NodeJS.WriteStream[]): Promise<void> {
  return new Promise((resolve) => {
    for (const stream of streams)
      stream.on('error', ({ code }: NodeJS.ErrnoException) => {
        if (code === 'EPIPE') resolve();
      });
  });
}
