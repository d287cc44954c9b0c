/** Decides where the page comes from, and what answers it: the real server, the msw handlers, or else a stand-in. */
import { existsSync } from 'node:fs'
import { join, posix, relative, resolve, sep } from 'node:path'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { Place } from '../../../nodejs/helpers/place.ts'
import { isSecretName } from '../../../sim/secrets/policy.ts'
import { type Detected, detectFor } from '../../service/detect.ts'
import { placeholderFor, type Variables } from '../../service/variables.ts'
import { angularPage } from './angular.ts'
import { findMswHandlers, findOwnServer } from './backends.ts'
import { type BuiltServer, type Framework, frameworkOf, SERVER_HOST, SERVER_ORIGIN, SERVER_PORT } from './frameworks.ts'
import type { Project } from './project.ts'
import { serverText } from './server-text.ts'
import { driverObstacles, sqlFilesOf } from './stores.ts'
import { type BackendText, mswText, STAND_IN, type TabSettings } from './test-text.ts'

export interface Application {
  readonly tab: TabSettings
  readonly backend: BackendText
  /** Undefined if Petrel builds the page itself. `command` is for a project without a build script. */
  readonly build?: { readonly command: string; readonly output: string }
  readonly packages: readonly string[]
  /** What the project must change before the test can pass, each with its remedy. */
  readonly obstacles: readonly string[]
  readonly notes: readonly string[]
}

/** These refuse a host name that they have not been told to trust. */
const AUTH_JS_PACKAGES = ['next-auth', '@auth/core', '@auth/sveltekit']

export async function applicationOf(project: Project): Promise<Application> {
  const { root } = project
  const framework = frameworkOf(project)
  if (framework !== undefined) return servedApplication(project, framework)
  if (existsSync(join(root, 'angular.json'))) {
    const page = angularPage(project)
    return { ...(await singlePage(project, page)), build: { command: 'ng build', output: join(root, page) } }
  }
  if (existsSync(join(root, 'index.html'))) return await singlePage(project, 'index.html')
  throw new UsageError(
    'no-such-file',
    `There is no index.html in ${root}. Run petrel init --page in the folder of an application of Vite, Angular, Next.js, Nuxt, SvelteKit or React Router.`,
  )
}

function servedApplication(project: Project, framework: Framework): Application {
  const server = framework.server(project)
  const found = detectFor(project.root, [server.command], { sqlFiles: sqlFilesOf(project) })
  const env = {
    ...secretPlaceholders(found),
    ...found.env,
    NODE_ENV: 'production',
    PORT: String(SERVER_PORT),
    ...server.env,
    ...(AUTH_JS_PACKAGES.some((name) => project.uses(name)) && { AUTH_TRUST_HOST: 'true' }),
  }
  const detected = { ...found, env, api: programOf(project, server, found) }
  const inBase = (address: string): string => posix.join('/', server.basePath ?? '', address)
  return {
    tab: { page: SERVER_ORIGIN + inBase('/'), starts: framework.starts(project).map(inBase) },
    backend: serverText(project.root, detected, server.copies),
    build: { command: framework.buildCommand, output: server.output },
    packages: server.packages ?? [],
    obstacles: [...server.obstacles, ...driverObstacles(project)],
    notes: [`The test runs the server that ${framework.name} builds.`, ...found.notes],
  }
}

/** An example of an env file leaves its secrets blank. */
function secretPlaceholders({ fromFiles }: Detected): Variables {
  const blank = Object.keys(fromFiles).filter((name) => fromFiles[name] === '' && isSecretName(name))
  return Object.fromEntries(blank.map((name) => [name, placeholderFor(name)]))
}

/** A server that is a package of its own may not exist yet, so its env files are named from the test's folder. */
function programOf({ root }: Project, { isPackage }: BuiltServer, { api }: Detected): Detected['api'] {
  if (!isPackage) return api
  const fromTest = (path: string): string =>
    relative(join(root, 'simulation'), resolve(new Place(api.run).root, path)).replaceAll(sep, '/')
  return { run: api.run, ...(api.envFile !== undefined && { envFile: [api.envFile].flat().map(fromTest) }) }
}

/** `path` is that of the HTML file in the project. */
async function singlePage(project: Project, path: string): Promise<Application> {
  const plain = { tab: { page: `../${path}` }, packages: ['vite'], obstacles: [] }
  const entry = findOwnServer(project)
  if (entry !== undefined) {
    const { port, ...server } = await ownServer(project, entry)
    return { ...plain, ...server, tab: { ...plain.tab, url: `http://${SERVER_HOST}:${port}/` } }
  }
  const handlers = findMswHandlers(project)
  if (handlers !== undefined)
    return { ...plain, backend: mswText(handlers), notes: [`The msw handlers in ${handlers.path} answer the page.`] }
  const note = `The test loads ${path}. Its first runs name the requests that createRoutes must answer.`
  return { ...plain, backend: STAND_IN, notes: [note] }
}

/** Starts the server in simulation, to learn its port and what it needs. The simulator is loaded only for this. */
async function ownServer(
  project: Project,
  entry: string,
): Promise<Pick<Application, 'backend' | 'obstacles' | 'notes'> & { readonly port: number }> {
  const { bringUp } = await import('../../service/repair.ts')
  const { root } = project
  // A server in a folder such as server/ may have its own dependencies.
  const folder = new Place(join(root, entry)).root
  const { detected, trial } = await bringUp(folder, join(root, entry), undefined, sqlFilesOf(project))
  return {
    port: trial.port ?? SERVER_PORT,
    backend: serverText(root, detected),
    obstacles: [...driverObstacles(project), ...trial.obstacles],
    notes: [`The server in ${entry} answers the page.`, ...trial.notes],
  }
}
