/** The maximum amount of output buffered for a slow reader. */
const MAX_WAITING_BYTES = 1024 * 1024

/**
 * Returns a log writer that never blocks or crashes the process. It drops lines on a full disk, a closed pipe or a slow
 * reader. Once a slow reader catches up, `describeDropped` reports how many it missed.
 */
export function lineOutput(
  stream: NodeJS.WriteStream,
  describeDropped: (dropped: number) => string,
): (line: string) => void {
  let dropped = 0
  stream.on('error', () => undefined)
  return (line) => {
    if (stream.writableLength > MAX_WAITING_BYTES) {
      dropped++
      return
    }
    const missing = dropped
    dropped = 0
    stream.write(missing > 0 ? `${describeDropped(missing)}\n${line}` : line)
  }
}
