import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { defineAsyncScenario, executeRun, outsidePromises, planRun, role } from '../../../index.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { ROOT } from '../../support/compiler.ts'
import { sized } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** A correct server with notes in two folders. It stores each key once, and `/api/session` takes any password but "secret" as wrong. */
export const api = role({
  start(node) {
    const notes = [
      { id: 1, text: 'apples', folder: 'home', done: false },
      { id: 2, text: 'agenda', folder: 'work', done: false },
    ]
    let lastId = 2
    node.serve(async (request) => {
      const { pathname, searchParams } = new URL(request.url)
      const [, , kind, id] = pathname.split('/')
      const data = await request.json().catch(() => undefined)
      const index = notes.findIndex((note) => note.id === Number(id))
      if (kind === 'session') return Response.json(null, { status: data.password === 'secret' ? 200 : 401 })
      if (kind === 'tip') return Response.json(`Tip ${Math.floor(Math.random() * 1000)}`)
      if (kind === 'graphql' && data.query.startsWith('{')) return Response.json(notes)
      if (kind === 'echo' || kind === 'graphql') return Response.json(data ?? null)
      if (kind !== 'notes') return new Response(null, { status: Number(kind) })
      if (request.method === 'DELETE') return Response.json(index < 0 ? [] : notes.splice(index, 1))
      if (request.method === 'PATCH') return Response.json(Object.assign(notes[index] ?? {}, data))
      if (request.method === 'POST') {
        const known = notes.find(({ key }) => key !== undefined && key === data.key)
        return Response.json(known ?? notes[notes.push({ id: ++lastId, done: false, ...data }) - 1])
      }
      const matches = ({ text, folder }) =>
        text.startsWith(searchParams.get('q') ?? '') && (searchParams.get('folder') ?? folder) === folder
      return Response.json(notes.filter(matches))
    })
    return notes
  },
})

const HELPERS = readFileSync(new URL('pages/helpers.js', import.meta.url), 'utf8')

/** A page that needs no build. `script` can use the functions of `pages/helpers.js`. */
export function createPage(body, script = '', files = {}) {
  const html = `<!doctype html><body>${body}<script src="/helpers.js"></script><script src="/app.js"></script>`
  const folder = temporaryFolder({ 'index.html': html, 'helpers.js': HELPERS, 'app.js': script, ...files })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction')
  return join(folder, 'index.html')
}

/** One of the pages in `pages`, in the variant that its script reads from the address. */
export function samplePage(name, variant) {
  const page = createPage('<main></main>', readFileSync(new URL(`pages/${name}.js`, import.meta.url), 'utf8'))
  return { page, url: `/?variant=${variant}` }
}

export function explored(tab, options = {}) {
  const roles = { api, tab: role({ browser: 'default', explore: true, ...tab }) }
  return defineAsyncScenario({ name: 'example', roles, ...options })
}

/** Makes every run of the default sweep, and lists what they have found, without repeats. */
export async function exploreAll(scenario) {
  await scenario.prepare()
  const runs = await outsidePromises(scenario.asyncNodes.explorer.countRuns)
  const results = []
  for (let seed = 1; seed <= runs; seed++)
    results.push(await outsidePromises(() => executeRun(scenario, planRun(scenario, seed, scenario.defaults))))
  const violations = results.flatMap((result) => result.violations)
  const byCause = new Map(violations.map((one) => [`${one.property} ${one.kind}`, `${one.property}: ${one.summary}`]))
  return {
    failures: [...byCause.values()],
    warnings: [...new Set(results.flatMap(({ notices = [] }) => notices))],
    doubts: [...new Set(results.flatMap(({ doubts = [] }) => doubts.map(({ problem }) => problem)))],
    judged: results.flatMap(({ steps }) => steps.filter(({ runsWithFault }) => runsWithFault > 0)),
    exploration: results[0].exploration,
  }
}

/** The verdict of the whole plan. The extended tests repeat it with other random values. */
export function sweepWhole(scenario) {
  return simulate(scenario, sized({}, { runs: 300 }), 'test')
}

/** Only walks through the page. */
export async function walk(scenario) {
  await scenario.prepare()
  return await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults)).exploration)
}
