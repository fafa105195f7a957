// SPDX-License-Identifier: Apache-2.0
// As much of the DOM as it takes to read the text back.

class Node {
  constructor(text = "") {
    this.parts = [text];
  }
  setAttribute() {}
  addEventListener() {}
  replaceChildren(...nodes) {
    this.parts.push(...nodes);
  }
  toString() {
    return this.parts.join(" ").replace(/\s+/g, " ");
  }
}
const document = { documentElement: { lang: "en" }, createElement: () => new Node(), createTextNode: (text) => new Node(text) };
Object.assign(globalThis, { Node, document });
