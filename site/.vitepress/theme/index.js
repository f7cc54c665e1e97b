import { onContentUpdated } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import './style.css';

export default {
  extends: DefaultTheme,
  setup() {
    // Mermaid is large, so only a page with a diagram loads it.
    onContentUpdated(async () => {
      if (!globalThis.document.querySelector('.mermaid')) return;
      const { default: mermaid } = await import('mermaid');
      await mermaid.run();
    });
  },
};
