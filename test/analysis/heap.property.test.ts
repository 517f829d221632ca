import fc from "fast-check";
import { expect, test } from "vitest";
import { Heap } from "../../analysis/support/heap.ts";

test("a heap gives back what it was given, in order, equals in the order they came", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(9)), (values) => {
      const heap = new Heap<{ readonly value: number; readonly index: number }>((a, b) => a.value - b.value);
      values.forEach((value, index) => {
        heap.push({ value, index });
      });
      const out = values.map(() => heap.pop());
      expect(heap.pop()).toBeUndefined();
      const right = values
        .map((value, index) => ({ value, index }))
        .sort((a, b) => a.value - b.value || a.index - b.index);
      expect(out).toEqual(right);
    }),
  );
});
