import type fs from 'node:fs'
import { posix } from 'node:path'
import { refusal } from '../../host/errors.ts'
import { intercept } from '../../host/intercept.ts'
import type { AddonAdapter, AddonHost } from './adapter.ts'
import { bridge, mapMembers, type NativeFunction } from './bridge.ts'

type Options = Record<string, unknown>

/** The formats that differ from their file extension. */
const FORMATS: Readonly<Record<string, string>> = { jpg: 'jpeg', jpe: 'jpeg', tif: 'tiff', avif: 'heif', heic: 'heif' }
const IMAGE = /^(?:jpeg|png|webp|gif|tiff|heif|jp2|jxl)$/

/** The adapter for sharp. It passes only buffers to libvips, and reads and writes files on the simulated disk. */
export const SHARP: AddonAdapter = {
  matches: /\/sharp-linux-x64[^/]*\.node$/,
  binaryPackage: '@img/sharp-linux-x64/sharp.node',
  create(host, path) {
    const functions = /^(?:metadata|stats|pipeline|format|libvipsVersion|block|_maxColourDistance)$/
    const addon = bridge(host, path, { name: 'sharp', functions })
    const block = addon['block']!
    const blocked: unknown[][] = []
    for (const name of ['metadata', 'stats', 'pipeline'])
      intercept(addon, name, (real, _self, [options, done]) => {
        // All programs share one libvips, so a program's restrictions apply only during its own calls.
        for (const items of blocked) block(...items)
        try {
          onSimulatedDisk(
            host,
            real,
            { ...(options as Options), ...(name !== 'pipeline' && { fileOut: '' }) },
            done as NativeFunction,
          )
        } finally {
          for (const [operations] of blocked) block(operations, false)
        }
      })
    return Object.assign(addon, {
      block: (...items: unknown[]) => void blocked.push(items),
      // The real values depend on the host and on earlier runs.
      cache: () => ({
        memory: { current: 0, high: 0, max: 50 },
        files: { current: 0, max: 20 },
        items: { current: 0, max: 100 },
      }),
      concurrency: () => 1,
      counters: () => ({ queue: 0, process: 0 }),
      simd: () => true,
      _isUsingJemalloc: () => false,
      _isUsingX64V2: () => true,
    })
  },
}

function onSimulatedDisk(host: AddonHost, real: NativeFunction, given: Options, done: NativeFunction): unknown {
  const files = host.builtin('fs') as typeof fs
  const fileOut = String(given['fileOut'])
  const extension = posix.extname(fileOut).slice(1).toLowerCase()
  if (given['formatOut'] === 'dz' || /^(?:dzi?|zip|szi|v|vips)$/.test(extension))
    throw refusal("sharp's output as tiles or in the format of libvips", 'Write a single image.')
  if (/[./]/.test(String(given['withIccProfile'] ?? '')))
    throw refusal("sharp's withIccProfile with a file", 'Use a built-in profile.')
  let options: Options
  try {
    options = { ...(withBuffers(given, files) as Options), fileOut: '' }
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException
    return host.later.call(done, code === 'ENOENT' ? new Error(`Input file is missing: ${path}`) : error)
  }
  if (fileOut === '') return real(options, done)
  const format = FORMATS[extension] ?? extension
  if (options['formatOut'] === 'input' && IMAGE.test(format)) options['formatOut'] = format
  return real(options, (error: unknown, bytes: Buffer, info: unknown) =>
    error ? done(error) : files.writeFile(fileOut, bytes, (failure) => (failure ? done(failure) : done(null, info))),
  )
}

/** Replaces input files with buffers, including those in the options of `composite`, `joinChannel` and `boolean`. */
function withBuffers(value: unknown, files: typeof fs): unknown {
  const copy = mapMembers(value, (member) => withBuffers(member, files)) as Options | null | undefined
  if (copy?.['createNoiseType'] || copy?.['textValue'])
    throw refusal("sharp's noise and text", "They depend on the host's random numbers and fonts. Use a fixed image.")
  if (typeof copy?.['file'] !== 'string') return copy
  const { file, ...others } = copy
  return { ...others, buffer: files.readFileSync(file as string) }
}
