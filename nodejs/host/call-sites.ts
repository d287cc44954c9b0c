/** A deeper stack is probably about to overflow, which is fatal inside a promise hook. */
export const MAX_FRAMES = 400

const captures = new WeakMap<object, Error>()

/** The present stack, or that of an earlier {@link deepCapture}, with the `await` frames at its end. */
export function callSites(capture?: Error): readonly NodeJS.CallSite[] {
  const { prepareStackTrace } = Error
  Error.prepareStackTrace = (_error, frames) => frames
  try {
    const { stack } = capture ?? deepCapture()
    // V8 skips the formatter while another stack is being formatted.
    return Array.isArray(stack) ? stack : []
  } finally {
    Error.prepareStackTrace = prepareStackTrace
  }
}

/**
 * Called when a program calls `Error.captureStackTrace`, as database drivers do to name the caller of a failed query. V8
 * puts the `await` frames below the simulator's own, where the program's limit of ten frames cuts them off.
 */
export function rememberAwaiters(error: object): void {
  captures.set(error, deepCapture())
}

/** The `await` frames that the error's own stack lacks, if they were remembered. */
export function awaitersOf(error: object): readonly NodeJS.CallSite[] {
  const capture = captures.get(error)
  return capture === undefined ? [] : callSites(capture).filter((frame) => frame.isAsync())
}

function deepCapture(): Error {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = MAX_FRAMES
  try {
    return new Error('source')
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
