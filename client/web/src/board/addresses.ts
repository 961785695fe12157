/** The addresses of the parts of the results page. They are after the `#`, so any web server can serve them. */
export const addressOfArea = (id: string): string => `#county=${encodeURIComponent(id)}`;
export const addressOfUnit = (id: string): string => `#unit=${encodeURIComponent(id)}`;
export const OPEN = "#open";
export const CORRECTIONS = "#corrections";
export const DISPUTES = "#disputes";
export const METHOD = "#counted";
