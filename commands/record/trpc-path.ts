/** A tRPC caller needs no server, so only the source says at which path the server has the router. */
import { unique } from '../../service-checks/search/data/lists.ts'
import type { Captured, RecordedExchange } from './captured.ts'
import { type SourceFile, sourceFiles } from './project-files.ts'

const PATH = /['"`](\/[\w/-]*?)\/?\*?['"`]/.source

/** For each adapter of tRPC, how its path is given. */
const MOUNTS: readonly (readonly [adapter: RegExp, path: RegExp])[] = [
  [/createExpressMiddleware\(/, new RegExp(`\\.use\\(\\s*${PATH}\\s*,[^;'"]*?createExpressMiddleware\\(`)],
  [/trpcServer\(/, new RegExp(`\\.use\\(\\s*${PATH}\\s*,\\s*trpcServer\\(`)],
  [/fetchRequestHandler\(/, new RegExp(`\\bendpoint:\\s*${PATH}`)],
  [/\(\s*fastifyTRPCPlugin/, new RegExp(`fastifyTRPCPlugin[^;]*?\\bprefix:\\s*${PATH}`)],
  [/createHTTP(?:Server|Handler)\(/, new RegExp(`\\bbasePath:\\s*${PATH}|$`)],
]
const PAGES_ROUTE = /\/pages(\/api(?:\/[\w-]+)*)\/\[\w+\]\.\w+$/

/** Undefined unless the project has exactly one. */
export function trpcPathIn(files: Iterable<SourceFile>): string | undefined {
  const paths = Array.from(files).flatMap(({ path, text }) => {
    if (text.includes('createNextApiHandler(')) return PAGES_ROUTE.exec(path.replaceAll('\\', '/'))?.[1] ?? []
    const matches = MOUNTS.flatMap(([adapter, mount]) => (adapter.test(text) ? [mount.exec(text)] : []))
    return matches.flatMap((match) => (match === null ? [] : (match[1] ?? '/')))
  })
  return unique(paths).length === 1 ? paths[0] : undefined
}

/** Completes the targets of the calls of tRPC callers, or else leaves them out. */
export function withTrpcPath(
  { streams, omissions }: Captured,
  given: string | undefined,
): Pick<Captured, 'streams' | 'omissions'> {
  const calls = streams.flat().filter(({ isProcedure }) => isProcedure)
  if (calls.length === 0) return { streams, omissions }
  const path = given ?? trpcPathIn(sourceFiles('.'))
  if (path === undefined)
    return {
      streams: streams.map(withoutProcedures),
      omissions: [...omissions, ...calls.map(() => 'unknown tRPC path' as const)],
    }
  const prefix = `/${path}`.replaceAll(/\/+/g, '/').replace(/\/$/, '')
  const complete = (call: RecordedExchange): RecordedExchange =>
    call.isProcedure ? { ...call, target: prefix + call.target, pattern: prefix + call.pattern } : call
  return { streams: streams.map((stream) => stream.map(complete)), omissions }
}

/** What a call has written becomes part of the next fixture. */
function withoutProcedures(stream: readonly RecordedExchange[]): RecordedExchange[] {
  return stream.flatMap((exchange, at) => {
    if (exchange.isProcedure) return []
    return stream[at - 1]?.isProcedure === true ? { ...exchange, fixtures: exchange.rowsBefore } : exchange
  })
}
