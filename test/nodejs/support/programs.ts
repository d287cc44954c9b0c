import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { nodeProgram } from '../../../nodejs/node-program.ts'
import type { NodeProgramOptions } from '../../../nodejs/program-options.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { World, type WorldOptions } from '../../../sim/world.ts'

/** Creates a project folder that is removed when the test ends. */
export function project(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-programs-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** Like `project`, with access to this repository's packages. */
export function projectWithPackages(files: Readonly<Record<string, string>>): string {
  const folder = project(files)
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(folder, 'node_modules'))
  return folder
}

/** Runs programs given as source text by node name, and returns the finished world. */
export async function run(
  programs: Readonly<Record<string, string>>,
  {
    untilMs = 5000,
    options = {},
    ...more
  }: Partial<WorldOptions> & { untilMs?: number; options?: NodeProgramOptions } = {},
): Promise<World> {
  const sources = Object.entries(programs).map(([id, source]) => [`${id}.ts`, source] as const)
  const folder = project(Object.fromEntries(sources))
  return await runIn(folder, Object.keys(programs), { untilMs, options, ...more })
}

/** Like `run`, for existing files: node n1 runs `n1.ts`. */
export async function runIn(
  folder: string,
  nodes: readonly string[],
  {
    untilMs = 5000,
    options = {},
    extension = 'ts',
    ...more
  }: Partial<WorldOptions> & { untilMs?: number; options?: NodeProgramOptions; extension?: string } = {},
): Promise<World> {
  return await outsidePromises(() => {
    const world = new World({
      seed: 1,
      protocol: {},
      trace: true,
      nodes: nodes.map((id) => ({
        id,
        role: 'server',
        machine: () => nodeProgram(join(folder, `${id}.${extension}`), options),
      })),
      network: { latencyMs: [1, 1], loss: 0, duplication: 0 },
      syncMs: [10, 10],
      ...more,
    })
    world.run(untilMs)
    world.kernels.dispose()
    return world
  })
}

/** What a program has printed. */
export function output(world: World, node = 'n1'): readonly string[] {
  return notes(world, node).map(({ text }) => text)
}

/** Like `output`, with the virtual time of each line. */
export function notes(world: World, node = 'n1'): readonly { readonly atMs: number; readonly text: string }[] {
  return world
    .trace!.events.filter((event) => event.node === node)
    .flatMap(({ atUs, notes: said }) => said.map(({ event }) => ({ atMs: atUs / 1000, text: event })))
}
