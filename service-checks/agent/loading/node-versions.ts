/** The first release of each major version whose synchronous hooks work beside an asynchronous loader. */
const FIRST_RELEASES: Readonly<Record<number, string>> = { 22: '22.22.3', 24: '24.11.1', 25: '25.1.0' }
const FIRST_MAJOR_WITHOUT_BUG = '26.0.0'

/**
 * Whether `module.registerHooks` is safe. In earlier releases, it rejects the empty source that a loader such as tsx
 * returns for a CommonJS module. A probe is not possible, because a loader cannot be removed again.
 */
export function canMixLoaderHooks(nodeVersion: string): boolean {
  const firstRelease = FIRST_RELEASES[Number.parseInt(nodeVersion)] ?? FIRST_MAJOR_WITHOUT_BUG
  const required = firstRelease.split('.').map(Number)
  const differences = nodeVersion.split('.').map((part, index) => Number.parseInt(part) - required[index]!)
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0
}
