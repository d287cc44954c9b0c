import { output, project, runIn } from './programs.ts'

/** The distinct outputs of a program over several seeds, sorted. Lines are joined by ` | `; findings come last. */
export async function outcomes(
  source: string,
  { seeds = 20, on = ['n1'], ...setup }: Parameters<typeof runIn>[2] & { seeds?: number; on?: readonly string[] } = {},
): Promise<readonly string[]> {
  const text = `import fs, { promises as fsp } from 'node:fs'\nimport { setTimeout as sleep } from 'node:timers/promises'\n${source}`
  const folder = project(Object.fromEntries(on.map((id) => [`${id}.mjs`, text])))
  const seen = new Set<string>()
  for (let seed = 1; seed <= seeds; seed++) {
    const world = await runIn(folder, on, { seed, extension: 'mjs', scheduling: 'seeded', ...setup })
    seen.add([...on.flatMap((id) => output(world, id)), ...world.findings.map(({ summary }) => summary)].join(' | '))
  }
  return [...seen].sort()
}
