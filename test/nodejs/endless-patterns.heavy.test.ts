import { expect, test } from 'vitest'
import { mayBeEndless } from '../../nodejs/modules/endless-patterns.ts'

test.each([/(a+)+$/, /(a*)*b/, /(a|a)*c/, /(\w|\d)+$/, /(?<n>x+x+)+y/, /([a-z]+\s?)*$/, /(?:a{2,})+/, /((a+)b?)*/])(
  '%s can backtrack catastrophically',
  ({ source }) => expect(mayBeEndless(source)).toBe(true),
)

test.each([/(?:[^"\\]|\\.)*/, /(a|b)*c/, /\(a+\)+/, /[(a+)+]/, /a+b+c+/, /(ab?)+/, /(?:\/(?=$))?(?=\/|$)/, /(a+)?/])(
  '%s cannot backtrack catastrophically',
  ({ source }) => expect(mayBeEndless(source)).toBe(false),
)
