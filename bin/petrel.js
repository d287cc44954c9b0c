#!/usr/bin/env node
// The command as npm links it. It is no built file, so that the link can be made before there is a build.
import built from './entries/built.cjs'

if (built.startProblem) {
  process.stderr.write(`${built.startProblem}\n`)
  process.exitCode = 70
} else await import('../dist/cli.js')
