import type { SpawnOptions } from 'node:child_process'
import { posix } from 'node:path'
import { shellWords } from '../../helpers/command-line.ts'
import { refusal } from '../../host/errors.ts'
import type { Program } from '../../host/program.ts'
import type { Launch } from './launch.ts'
import { reportAbsence } from '../absence.ts'

const FLAG_WITH_VALUE = /^(?:-[repC]|--(?:require|import|loader|eval|print|conditions|env-file))$/
/** A script that stands in for another executable loads none of the service's preloads. */
const NOT_NODE = { NODE_OPTIONS: undefined }
const SHELL_BUILT_INS = new Map([
  ['true', ''],
  ['false', 'process.exit(1)'],
  ['pwd', 'console.log(process.cwd())'],
  ['echo', String.raw`process.stdout.write((process.argv.slice(1).join(' ') + '\n').replace(/^-n (.*)\n/s, '$1'))`],
])

/** What a command runs: Node, or a script from the `commands` option. Undefined if it is absent. */
export function launchOf(
  program: Program,
  file: string,
  items: readonly string[],
  options: SpawnOptions,
): Launch | undefined {
  const { cwd, env } = options
  const isShell = /^(?:ba)?sh$/.test(posix.basename(file)) && items[0] === '-c'
  const line = options.shell ? [file, ...items].join(' ') : isShell ? items[1] : undefined
  const launch = line === undefined ? find(program, file, items) : findInShell(program, line.trim())
  if (launch === undefined) noticeAbsence(program, file)
  return launch && { execArgv: [], ...launch, cwd, env: { ...(env ?? program.process.env), ...launch.env } }
}

function find({ spec, place }: Program, file: string, items: readonly string[]): Launch | undefined {
  const script = spec.commands.get(file) ?? spec.commands.get(posix.basename(file))
  if (script !== undefined) return { script: place.seen(script), arguments: items, env: NOT_NODE }
  if (SHELL_BUILT_INS.has(file)) return { source: SHELL_BUILT_INS.get(file), arguments: items, env: NOT_NODE }
  return posix.basename(file) === 'node' ? nodeLaunch(items) : undefined
}

/** Reads the command line of `node`. */
export function nodeLaunch(items: readonly string[]): Launch {
  let count = 0
  while (items[count]?.startsWith('-')) count += FLAG_WITH_VALUE.test(items[count]!) ? 2 : 1
  const execArgv = items.slice(0, count)
  const after = (flag: RegExp): string | undefined =>
    execArgv.find((_item, index) => flag.test(execArgv[index - 1] ?? ''))
  const printed = /^(?:-v|--version)$/.test(items[0] ?? '') ? 'process.version' : after(/^(?:-p|--print)$/)
  const source = printed === undefined ? after(/^(?:-e|--eval)$/) : `console.log(eval(${JSON.stringify(printed)}))`
  return source === undefined
    ? { script: items[count], arguments: items.slice(count + 1), execArgv }
    : { source, arguments: items.slice(count), execArgv }
}

function findInShell(program: Program, line: string): Launch {
  if (program.spec.commands.has(line)) return find(program, line, [])!
  const [, probe, fallback] = /^([\w./-]+)[^'"|;()`\n]*\|\|(.+)$/.exec(line) ?? []
  if (probe !== undefined && find(program, probe, []) === undefined) {
    noticeAbsence(program, probe)
    return findInShell(program, fallback!.trim())
  }
  const simple = line.replace(/\s2> ?\/dev\/null$/, '')
  const words = shellWords(simple)
  const assignments = words.splice(
    0,
    words.findIndex((word) => !/^\w+=/.test(word)),
  )
  const [file = '', ...items] = words
  const unquoted = simple.replaceAll(/\\.|'[^']*'|"(?:[^"\\$`]|\\.)*"/g, '')
  const commands = words.filter((_word, index) => index === 0 || /^[;&|(\n]+$/.test(words[index - 1]!))
  if (
    /[;&|<>()$`*?\n]/.test(unquoted) &&
    commands.some((word, index) => (index === 0 || !SHELL_BUILT_INS.has(word)) && find(program, word, []))
  )
    throw refusal(
      `the shell syntax in ${JSON.stringify(line)}`,
      'Use the whole line as a key of the "commands" option.',
    )
  const launch = find(program, file, items)
  if (launch)
    return { ...launch, env: { ...Object.fromEntries(assignments.map((word) => word.split(/=(.*)/s))), ...launch.env } }
  noticeAbsence(program, file)
  return {
    source: 'console.error(`/bin/sh: 1: ${process.argv[1]}: not found`); process.exit(127)',
    arguments: [file],
    env: NOT_NODE,
  }
}

function noticeAbsence(program: Program, file: string): void {
  const name = JSON.stringify(posix.basename(file))
  const problem = `found no executable ${name} (ENOENT).`
  reportAbsence(program, { problem, remedy: `To provide one, set commands: { ${name}: './script.js' }.` })
}
