// Draws the Mermaid blocks of a page. Mermaid is large, so only pages with a diagram load it.

/** @param {NodeListOf<Element>} blocks */
async function drawDiagrams(blocks) {
  const { mermaid } = globalThis;
  mermaid.initialize({ startOnLoad: false, theme: "neutral", look: "classic", flowchart: { wrappingWidth: 280 } });
  for (const [number, block] of blocks.entries()) {
    const figure = document.createElement("div");
    figure.className = "diagram";
    figure.innerHTML = (await mermaid.render(`diagram-${number}`, block.textContent)).svg;
    block.parentElement?.replaceWith(figure);
  }
}

const diagramBlocks = document.querySelectorAll("code.language-mermaid");
if (diagramBlocks.length > 0) {
  // mdBook opens the dialog for printing when the page has loaded, which is before the diagrams are drawn.
  const print = window.print.bind(window);
  const script = document.createElement("script");
  const drawn = new Promise((resolve) => script.addEventListener("load", resolve)).then(() =>
    drawDiagrams(diagramBlocks),
  );
  window.print = () => void drawn.finally(print);
  script.src = new URL("mermaid.js", document.currentScript.src).href;
  document.head.append(script);
}
