/** Finds the route of a request. The real HTTP server and the routes inside a machine both use this. */
import { type HttpResponse, problem } from './messages.ts'

export type HttpMethod = 'GET' | 'PUT' | 'POST' | 'PATCH' | 'DELETE'

interface Pattern {
  readonly method: HttpMethod
  /** A path such as `/keys/:key`. A segment that starts with a colon is a parameter. */
  readonly path: string
}

export interface Match<Route> {
  readonly route: Route
  /** The parts of the path that the route names, percent-decoded. */
  readonly parameters: Readonly<Record<string, string>>
  readonly query: Readonly<Record<string, string>>
}

const MAX_QUOTED_NAME_LENGTH = 64

export class Router<Route extends Pattern> {
  private readonly routes: readonly { readonly route: Route; readonly parts: readonly string[] }[]

  constructor(routes: readonly Route[]) {
    this.routes = routes.map((route) => ({ route, parts: route.path.split('/').slice(1) }))
  }

  /** Returns the route for a path with its query, or the response that refuses it. HEAD finds the route for GET. */
  find(method: string, target: string): Match<Route> | HttpResponse {
    const [path, search] = splitTarget(target)
    const parts = path.split('/').slice(1)
    const fitting = this.routes.filter((candidate) => fits(candidate.parts, parts))
    const wanted = method === 'HEAD' ? 'GET' : method
    const match = fitting.find(({ route }) => route.method === wanted)
    const parameters = parametersOf(match?.parts ?? [], parts)
    if (parameters === undefined) return problem(400, 'the path is not valid percent-encoded UTF-8')
    const query = queryOf(search)
    if (typeof query === 'string') return problem(400, query)
    if (match !== undefined) return { route: match.route, parameters, query }
    if (fitting.length === 0) return problem(404, 'there is nothing at this path')
    const allow = fitting.map(({ route }) => route.method).join(', ')
    return problem(405, `method not allowed; use ${allow}`, { allow })
  }
}

export function splitTarget(target: string): readonly [path: string, search: string] {
  const mark = target.indexOf('?')
  return mark < 0 ? [target, ''] : [target.slice(0, mark), target.slice(mark + 1)]
}

function fits(pattern: readonly string[], parts: readonly string[]): boolean {
  return (
    pattern.length === parts.length &&
    pattern.every((part, place) => (part.startsWith(':') ? parts[place] !== '' : part === parts[place]))
  )
}

function parametersOf(pattern: readonly string[], parts: readonly string[]): Record<string, string> | undefined {
  const parameters: Record<string, string> = {}
  for (const [place, part] of pattern.entries()) {
    if (!part.startsWith(':')) continue
    const value = decoded(parts[place]!)
    if (value === undefined) return undefined
    parameters[part.slice(1)] = value
  }
  return parameters
}

/** Parses a query string, or returns an error message. */
function queryOf(text: string): Record<string, string> | string {
  const query: Record<string, string> = {}
  for (const pair of text.split('&')) {
    if (pair === '') continue
    const spaced = pair.includes('+') ? pair.replaceAll('+', ' ') : pair
    const mark = spaced.indexOf('=')
    const name = decoded(mark < 0 ? spaced : spaced.slice(0, mark))
    const value = mark < 0 ? '' : decoded(spaced.slice(mark + 1))
    if (name === undefined || value === undefined) return 'the query is not valid percent-encoded UTF-8'
    if (Object.hasOwn(query, name)) return `the query parameter ${name.slice(0, MAX_QUOTED_NAME_LENGTH)} is given twice`
    // An assignment to this one name would set the prototype, and it is much faster for the others.
    if (name === '__proto__') Object.defineProperty(query, name, { value, enumerable: true })
    else query[name] = value
  }
  return query
}

/** Percent-decodes a string. Returns undefined if it is not valid UTF-8. */
export function decoded(part: string): string | undefined {
  if (!part.includes('%')) return part
  try {
    return decodeURIComponent(part)
  } catch {
    return undefined
  }
}
