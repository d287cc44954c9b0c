import { type Profiler, Session } from 'node:inspector/promises'

/** CPU profile samples per category. */
export type Shares = Readonly<Record<string, number>>

/** Samples go to the first category that matches their source file. Native code counts toward its caller. */
const WORK: readonly (readonly [name: string, files: RegExp])[] = [
  ['csv-parse', /csv-parse/],
  ['tables', /\/tables\//],
  ['encoding', /\/sim\/encoding\//],
  ['stages', /\/nodes\/(?:pipeline|coffee-shop)\//],
  ['broker', /\/nodes\/broker\//],
  ['disk', /\/runtime\/disk\/|\/nodes\/storage\//],
  ['sockets', /\/runtime\/(?:net|host)\//],
]

/** Starts profiling this process and returns a function that stops it. */
export async function beginProfile(): Promise<() => Promise<Shares>> {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.start')
  return async () => sharesOf((await session.post('Profiler.stop')).profile)
}

function sharesOf({ nodes }: Profiler.Profile): Shares {
  const parents = new Map(nodes.flatMap((node) => (node.children ?? []).map((child) => [child, node] as const)))
  const shares: Record<string, number> = {}
  for (const node of nodes) {
    const { functionName } = node.callFrame
    if (functionName === '(idle)') continue
    let work = functionName === '(garbage collector)' ? 'garbage' : undefined
    for (
      let at: Profiler.ProfileNode | undefined = node;
      at !== undefined && work === undefined;
      at = parents.get(at.id)
    ) {
      const { url } = at.callFrame
      work = WORK.find(([, files]) => files.test(url))?.[0]
    }
    work ??= 'rest'
    shares[work] = (shares[work] ?? 0) + (node.hitCount ?? 0)
  }
  return shares
}
