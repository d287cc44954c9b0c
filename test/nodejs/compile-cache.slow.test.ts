import { readdirSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { project } from './support/programs.ts'

const RUN = `
  import { createRequire } from 'node:module'
  import { nodeProgram, outsidePromises, World } from '${new URL('../../dist/index.js', import.meta.url).href}'
  await outsidePromises(() => {
    const nodes = [{ id: 'n1', role: 'server', machine: () => nodeProgram('./main.ts') }]
    const world = new World({ seed: 1, protocol: {}, trace: true, nodes })
    world.run(10)
    const compiled = Object.keys(createRequire(import.meta.url).cache).some((path) => path.includes('ts-morph'))
    console.log(world.trace.events[0].notes[0]?.event, compiled ? 'compiled' : 'cached')
  })`

test(
  'a later process reuses compiled code unless a type or option changed or the cache is corrupt',
  { timeout: 300_000 },
  () => {
    const config = (emitDecoratorMetadata: boolean): string =>
      JSON.stringify({ compilerOptions: { experimentalDecorators: true, emitDecoratorMetadata } })
    const folder = project({
      'node_modules/.keep': '',
      'run.js': RUN,
      'tsconfig.json': config(true),
      'id.ts': 'export type Id = string',
      'main.ts': `
      import { Id } from './id'
      Reflect.metadata = (_key, type) => () => console.log(type.name)
      class User { @(() => {}) id: Id }`,
    })
    const run = (): string => spawnSync(process.execPath, ['run.js'], { cwd: folder, encoding: 'utf8' }).stdout.trim()
    expect([run(), run()]).toEqual(['String compiled', 'String cached'])
    writeFileSync(join(folder, 'id.ts'), 'export type Id = number')
    expect(run()).toBe('Number compiled')
    const cache = join(folder, 'node_modules/.cache/petrel/modules')
    for (const name of readdirSync(cache)) truncateSync(join(cache, name), 100)
    expect(run()).toBe('Number compiled')
    writeFileSync(join(folder, 'tsconfig.json'), config(false))
    expect(run()).toBe('undefined compiled')
  },
)
