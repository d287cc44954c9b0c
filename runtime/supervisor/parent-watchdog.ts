/**
 * Makes a supervised process exit when its supervisor exits or is killed. `end` can shut down gracefully before a
 * timeout forces the exit. Does nothing in an unsupervised process.
 */
export function endWithSupervisor(end: () => void, withinMs = 2_000): void {
  if (process.channel === undefined) return
  const onDisconnect = (): void => {
    setTimeout(() => process.exit(), withinMs).unref()
    end()
  }
  // The supervisor may have exited while this process was starting.
  if (process.connected) process.once('disconnect', onDisconnect)
  else setImmediate(onDisconnect)
  // The channel alone must not keep a process running that has nothing left to do.
  process.channel?.unref()
}
