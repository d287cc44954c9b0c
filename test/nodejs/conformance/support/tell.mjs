/** Prints the result or error of an action. */
export async function tried(name, action) {
  try {
    console.log(`${name}:`, await action())
  } catch (error) {
    console.log(`${name}:`, told(error))
  }
}

/** The fields of an error, without its stack. */
export function told(error) {
  if (typeof error !== 'object' || error === null) return error
  const { name, message, cause } = error
  const more = ['code', 'errno', 'syscall', 'path', 'dest', 'address', 'hostname'].filter((key) => key in error)
  return {
    name,
    message: message.replace(/:\d{4,5}\b/g, ':PORT'),
    ...Object.fromEntries(more.map((key) => [key, error[key]])),
    ...(cause === undefined ? {} : { cause: told(cause) }),
  }
}

/** Records an emitter's events in order. */
export function eventsOf(emitter, names) {
  const events = []
  for (const name of names)
    emitter.on(name, (first) => {
      const detail = first instanceof Error ? ` ${first.code}` : typeof first === 'boolean' ? ` ${first}` : ''
      events.push(`${name}${detail}`)
    })
  return events
}
