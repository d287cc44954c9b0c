/** A scenario that runs an old build says nothing about the present sources. The runs themselves do not depend on this. */
import { statSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import type { Doubt } from '../../checks/remarks.ts'
import type { Definition } from '../definition.ts'
import { findBuild } from './built-files.ts'

/** A checkout or a copy writes a build and its sources in any order. */
const TOLERANCE_MS = 1000

const found = new WeakMap<Definition, readonly Doubt[]>()

export function listStaleBuilds(definition: Definition): readonly Doubt[] {
  if (!found.has(definition)) found.set(definition, findStaleBuilds(definition))
  return found.get(definition)!
}

function findStaleBuilds({ roles, services, file }: Definition): readonly Doubt[] {
  const nodes = [...roles, ...services]
  const ofTest = new Set([file, ...roles.map(({ spec }) => spec.file)])
  return nodes.flatMap(({ name, entries = [] }) =>
    entries.flatMap((entry) => {
      const { outputs = [], sources = [] } = findBuild(entry) ?? {}
      const builtAtMs = outputs.reduce((newest, one) => Math.max(newest, changedAtMs(one)), changedAtMs(entry))
      const newer = sources.find((one) => !ofTest.has(one) && changedAtMs(one) > builtAtMs + TOLERANCE_MS)
      if (newer === undefined) return []
      const [built, source] = [entry, newer].map((one) => relative(dirname(file), one))
      return {
        problem: `${name} runs an old build: ${source} is newer than ${built}.`,
        remedy: 'Build the application again, without a cache of its output.',
      }
    }),
  )
}

function changedAtMs(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0
}
