type Suspend = <Result>(work: () => Result) => Result

/** The async node whose turn it is sets this to a function that removes its globals for a while. */
export const currentTurn: { suspend: Suspend | undefined } = { suspend: undefined }

/**
 * Runs work that Petrel caches, such as compiling, with the host's globals. If it drew a node's random numbers, the
 * first run of a seed would differ from the later ones.
 */
export function asOwnWork<Result>(work: () => Result): Result {
  const { suspend } = currentTurn
  if (suspend === undefined) return work()
  currentTurn.suspend = undefined
  try {
    return suspend(work)
  } finally {
    currentTurn.suspend = suspend
  }
}
