/** Finds the addresses of an application's screens in its route files. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { installed } from '../../service/package-file.ts'
import type { Project } from './project.ts'

/** The runs of a check are shared among the starts, so a longer list would leave too few for each. */
const MAX_STARTS = 8
/** A parameter has no value that is known to exist. The others are slots and intercepted routes of Next.js. */
const NOT_AN_ADDRESS = /[[\]:*?@]|\(\.+\)/
/** A folder in parentheses only groups routes. */
const GROUP = /^\(.*\)$/
const SIGN_OUT = /(?:log|sign)[-_]?(?:out|off)/i
/** Only ends a command that hangs. */
const ROUTES_TIMEOUT_MS = 60_000

/** What `react-router routes --json` prints. */
interface RouteEntry {
  readonly path?: string
  readonly file: string
  readonly children?: readonly RouteEntry[]
}

export function nextStarts(project: Project): readonly string[] {
  const inApp = project.filesBelow('app', 'src/app').filter((path) => /(?:^|\/)page\.(?:[jt]sx?|mdx)$/.test(path))
  const inPages = project.filesBelow('pages', 'src/pages').filter((path) => /\.(?:[jt]sx?|mdx)$/.test(path))
  const routes = [...inApp.map(posix.dirname), ...inPages.map(routeOfFile)]
  return startsOf(routes.filter((route) => !/(?:^|\/)_|^(?:api(?:\/|$)|404$|500$)/.test(route)))
}

export function nuxtStarts(project: Project): readonly string[] {
  const pages = project.filesBelow('app/pages', 'pages', 'src/pages').filter((path) => path.endsWith('.vue'))
  return startsOf(pages.map(routeOfFile))
}

export function svelteKitStarts(project: Project): readonly string[] {
  const pages = project.filesBelow('src/routes').filter((path) => /(?:^|\/)\+page(?:@[^/]*)?\.svelte$/.test(path))
  return startsOf(pages.map(posix.dirname))
}

/** Its routes are the result of a program, so React Router is asked. Without its answer, there are no starts. */
export function reactRouterStarts(project: Project): readonly string[] {
  const { root } = project
  const program = ['bin.js', 'bin.cjs'].map((name) => installed(root, `@react-router/dev/${name}`)).find(Boolean)
  if (program === undefined) return []
  const options = { cwd: root, encoding: 'utf8', timeout: ROUTES_TIMEOUT_MS } as const
  const { status, stdout } = spawnSync(process.execPath, [program, 'routes', '--json'], options)
  // The project's configuration may print too.
  const json = /^\[$[^]*^\]$/m.exec(stdout ?? '')?.[0]
  if (status !== 0 || json === undefined) return []
  const folder = project.readSetting('react-router.config', 'appDirectory') ?? 'app'
  // A route without a component only answers requests.
  const isScreen = (file: string): boolean =>
    existsSync(join(root, folder, file)) && /\bexport default\b|\bas default\b/.test(project.read(join(folder, file)))
  const routesOf = (parent: string, { path = '', file, children }: RouteEntry): readonly string[] => {
    const route = path.startsWith('/') ? path : posix.join(parent, path)
    if (children?.length) return children.flatMap((child) => routesOf(route, child))
    return isScreen(file) ? [route] : []
  }
  return startsOf((JSON.parse(json) as RouteEntry[]).flatMap((entry) => routesOf('/', entry)))
}

function routeOfFile(path: string): string {
  return path.replace(/(?:\.(?:client|server))?\.\w+$/, '').replace(/(?:^|\/)index$/, '')
}

/** Leaves out the root, at which the tab opens anyway. The addresses nearest to it come first. */
function startsOf(routes: readonly string[]): readonly string[] {
  const usable = routes.filter((route) => !NOT_AN_ADDRESS.test(route) && !SIGN_OUT.test(route))
  const addresses = usable.map((route) => posix.resolve('/', ...route.split('/').filter((part) => !GROUP.test(part))))
  const depthOf = (address: string): number => address.split('/').length
  return [...new Set(addresses)]
    .filter((address) => address !== '/')
    .sort()
    .sort((a, b) => depthOf(a) - depthOf(b))
    .slice(0, MAX_STARTS)
}
