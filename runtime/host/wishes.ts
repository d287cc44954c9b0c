const MOMENT_MS = 500

/**
 * Returns a debouncer that reports whether a signal is a new request. One Ctrl-C can arrive twice, because the terminal
 * sends it to both npm and its child, and npm forwards it.
 */
export function wishes(): () => boolean {
  let isSameMoment = false
  const end = (): void => void (isSameMoment = false)
  return () => {
    if (isSameMoment) return false
    isSameMoment = true
    // If the process was busy, pending signals are delivered after timers but before `setImmediate`.
    setTimeout(() => setImmediate(end).unref(), MOMENT_MS).unref()
    return true
  }
}
