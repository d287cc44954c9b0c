/** The source location at the end of a V8 stack frame. */
const PLACE = /(?:\(|at (?:async )?)((?:file:\/\/)?(?:[A-Za-z]:)?[^():]+):(\d+):(\d+)\)?$/
/** Petrel's source directories, relative to its root. */
const OWN = /^(?:sim|checks|explore|nodes|scenarios|runtime|commands|runner|programs|apps|reports|bench)\//
/** The modules that call user code. Frames below them only show how the run was started. */
const CALLERS =
  /^(?:sim\/process\/(?:handlers|processes)|explore\/run\/(?:asked|watch|run)|explore\/exhaustive\/[\w/-]+)\.[jt]s$/
/** The bundled systems count as code under test if the stack has no user frame. */
const MACHINES = /^(?:nodes|scenarios)\//

/** Petrel's folder, as stacks name it. */
const HOME = placesOf(new Error('here'))[0]?.file.replace(/sim\/process\/user-frame\.[jt]s$/, '') ?? ''

interface Place {
  readonly file: string
  readonly position: string
}

/**
 * The file, line and column of the first stack frame outside Petrel and `node_modules`. Falls back to a frame in a
 * package or a bundled system, and then to undefined.
 */
export function userFrame(error: unknown): string | undefined {
  let other: string | undefined
  for (const { file, position } of placesOf(error)) {
    const own = file.startsWith(HOME) && OWN.test(file.slice(HOME.length)) ? file.slice(HOME.length) : undefined
    if (own === undefined && !file.includes('/node_modules/')) return `${file}:${position}`
    if (own !== undefined && CALLERS.test(own)) break
    if (own === undefined || MACHINES.test(own)) other ??= `${file}:${position}`
  }
  return other
}

function placesOf(error: unknown): readonly Place[] {
  const stack = error instanceof Error && typeof error.stack === 'string' ? error.stack : ''
  return stack.split('\n').flatMap((line) => {
    const [, file, row, column] = PLACE.exec(line) ?? []
    if (file === undefined || file.startsWith('node:')) return []
    return [{ file: pathOf(file), position: `${row}:${column}` }]
  })
}

/** ES modules appear in stacks as percent-encoded file URLs. */
function pathOf(file: string): string {
  if (!file.startsWith('file://')) return file
  const path = file.slice('file://'.length).replace(/^\/([A-Za-z]:)/, '$1')
  try {
    return decodeURIComponent(path)
  } catch {
    return path
  }
}
